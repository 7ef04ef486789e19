package org.jpmxcfs.fuse.proxmox.objects;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.jpmxcfs.fuse.proxmox.settings.ValueForm;

/** A setting that differs between two versions. A value is empty where it is not set. */
public record SettingChange(
        String name, ValueForm form, Optional<String> before, Optional<String> after) {

    /** A change of the same setting between other values. */
    public SettingChange with(Optional<String> from, Optional<String> to) {
        return new SettingChange(name, form, from, to);
    }

    /** The items that only the later value has. */
    public List<String> added() {
        return onlyIn(after, before);
    }

    /** The items that only the earlier value has. */
    public List<String> removed() {
        return onlyIn(before, after);
    }

    /** Its name; for {@link ConfigObject#RAW_LINES} also those of the lines that came or went. */
    public Stream<String> names() {
        if (!name.equals(ConfigObject.RAW_LINES)) {
            return Stream.of(name);
        }
        Stream<String> lines = Stream.concat(added().stream(), removed().stream());
        return Stream.concat(Stream.of(name), lines.map(line -> line.split(":", 2)[0]));
    }

    private List<String> onlyIn(Optional<String> value, Optional<String> other) {
        Map<String, Integer> unmatched = new HashMap<>(); // a line may be there several times
        form.itemsOf(other).forEach(item -> unmatched.merge(item, 1, Integer::sum));
        List<String> only = new ArrayList<>();
        for (String item : form.itemsOf(value)) {
            if (unmatched.merge(item, -1, Integer::sum) < 0) {
                only.add(item);
            }
        }
        return only;
    }
}
