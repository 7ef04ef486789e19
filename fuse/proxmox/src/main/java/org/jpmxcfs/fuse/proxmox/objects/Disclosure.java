package org.jpmxcfs.fuse.proxmox.objects;

import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jpmxcfs.fuse.proxmox.LineCache;
import org.jpmxcfs.fuse.proxmox.SecretSettings;
import org.jpmxcfs.fuse.proxmox.settings.KnownSettings;
import org.jpmxcfs.fuse.proxmox.settings.ObjectKind;
import org.jpmxcfs.fuse.proxmox.settings.SettingRow.Audience;
import org.jpmxcfs.fuse.proxmox.settings.ValueForm;

/** How much of the values of settings is shown. A hidden value is {@link SecretSettings#MASK}. */
public enum Disclosure {
    /** All but secrets: for what stays on the node, where a mistake can be redacted. */
    WITHOUT_SECRETS(Audience.SHELL),
    /** What Proxmox's API shows to a user who may read the object: for the History tab. */
    TAB(Audience.TAB),
    /** Only values that are known to be harmless: for syslog, mail and the subjects of commits. */
    HARMLESS(Audience.ALL);

    private static final Pattern FIREWALL_COMMENT = Pattern.compile(" ?#[^\n]*");

    private static final LineCache<String> MASKED_LINES = new LineCache<>(SecretSettings::masked);

    private static final Pattern PARAMETER = Pattern.compile(" --?(\\S+) ");

    private static final String NOTES = " -description ";

    /** The cluster log writes a control character as its decimal code. */
    private static final Pattern LINE_END = Pattern.compile("(?:#013)?#010");

    /** The parameters of a request that are no settings. */
    private static final Pattern OF_REQUEST = Pattern.compile("disk|force|revert|size|skiplock");

    /** The id of a task ends with its user, whose token may have a name that looks secret. */
    private static final Pattern TASK = Pattern.compile("\\w+ task UPID:\\S*");

    private final Audience audience;

    Disclosure(Audience audience) {
        this.audience = audience;
    }

    /** Whether the value of a setting is shown, apart from the secrets in it. */
    public boolean shows(ObjectKind kind, String setting) {
        return KnownSettings.of(kind, setting).isShownTo(audience);
    }

    /**
     * An author's request as it may be shown, such as {@code update VM 100: -cores 4}. Its values
     * are not quoted, so one that is not harmless hides all that follows.
     */
    public String ofRequest(String request) {
        String masked = maskedOptions(withoutSecretNotes(request));
        Matcher parameter = PARAMETER.matcher(masked);
        while (this == HARMLESS && parameter.find()) {
            String name = parameter.group(1);
            if (!KnownSettings.ofGuest(name).isShownTo(audience)
                    && !OF_REQUEST.matcher(name).matches()) {
                return masked.substring(0, parameter.end()) + SecretSettings.MASK;
            }
            parameter.region(parameter.end() - 1, masked.length()); // a value may be empty
        }
        return masked;
    }

    /** Any part of a request may be QEMU's arguments, which have the most secrets. */
    private static String maskedOptions(String request) {
        return SecretSettings.maskedValue("args", request);
    }

    /**
     * Notes with a secret are hidden as a whole, because their lines are joined in a request. So is
     * all that follows them, because nothing marks their end.
     */
    private static String withoutSecretNotes(String request) {
        int parameter = request.indexOf(NOTES);
        if (parameter < 0) {
            return request;
        }
        int start = parameter + NOTES.length();
        String head = request.substring(0, start);
        String rest = LINE_END.matcher(request.substring(start)).replaceAll("\n");
        Matcher next = PARAMETER.matcher(rest);
        String notes =
                next.find(rest.lastIndexOf('\n') + 1) ? rest.substring(0, next.start()) : rest;
        if (SecretSettings.isSecret(ConfigObject.DESCRIPTION, notes)) {
            return head + SecretSettings.MASK;
        }
        // What looks like further parameters may belong to the notes, so both readings must agree.
        String masked = SecretSettings.maskedValue(ConfigObject.DESCRIPTION, rest);
        return masked.equals(rest)
                        || maskedOptions(head + masked.replace("\n", "#010"))
                                .equals(maskedOptions(request.replace("#013#010", "#010")))
                ? request
                : head + SecretSettings.MASK;
    }

    /** The text of a line of the cluster log, which may be a request. */
    public String ofLogLine(String text) {
        Matcher task = TASK.matcher(text);
        int start = task.lookingAt() ? task.end() : 0;
        return text.substring(0, start) + ofRequest(text.substring(start));
    }

    /** How many characters of a request are shown before the first masked one. */
    public int shownLength(String request) {
        int masked = ofRequest(request).indexOf(SecretSettings.MASK);
        return masked < 0 ? request.length() : masked;
    }

    /** A value as it may be shown. */
    public String of(ObjectKind kind, String setting, String value) {
        if (!shows(kind, setting)) {
            return SecretSettings.MASK;
        }
        if (kind == ObjectKind.PERMISSION) {
            return value; // its settings are roles, which may have any name
        }
        if (kind.isFirewall() && !setting.equals(FirewallForm.COMMENT)) {
            // So may aliases; only a comment can hold a secret.
            return this == HARMLESS
                    ? FIREWALL_COMMENT.matcher(value).replaceAll("")
                    : ValueForm.LINES.join(
                            ValueForm.LINES.items(value).stream().map(MASKED_LINES::get).toList());
        }
        return SecretSettings.maskedValue(setting, value);
    }

    /** A change as it may be shown. A hidden value that has changed has two equal masks. */
    public SettingChange of(ObjectKind kind, SettingChange setting) {
        String name = setting.name();
        return new SettingChange(
                name,
                setting.form(),
                setting.before().map(value -> of(kind, name, value)),
                setting.after().map(value -> of(kind, name, value)));
    }

    public ObjectChange of(ObjectChange change) {
        ObjectKind kind = change.key().kind();
        return new ObjectChange(
                change.key(),
                change.effect(),
                change.settings().stream().map(setting -> of(kind, setting)).toList());
    }
}
