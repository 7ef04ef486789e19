package org.jpmxcfs.fuse.it.page;

import java.util.List;
import org.jpmxcfs.fuse.it.cluster.Browser;
import org.jpmxcfs.fuse.testing.Until;

/**
 * Records, holds and loses the requests of the page, until the page is reloaded. A pattern is a
 * regular expression for a part of a request's URL, a blank and its body.
 */
record Requests(Browser browser) {
    /** Wraps {@code fetch}. A held answer arrives even if the page has aborted its request. */
    static final String SCRIPT =
            """
            window.requests = { sent: [], fates: {}, held: [] };
            const realFetch = fetch;
            window.fetch = async (url, options) => {
              const request = `${url} ${options?.body ?? ''}`;
              requests.sent.push(request);
              const pattern = Object.keys(requests.fates).find(some => request.match(some));
              const fate = requests.fates[pattern];
              if (!fate) {
                return realFetch(url, options);
              }
              if (fate === 'lost') {
                throw new TypeError('the request is lost');
              }
              const response = await realFetch(url, { ...options, signal: undefined });
              const answer = await response.json();
              if (fate === 'unanswered') {
                throw new TypeError('the answer is lost');
              }
              if (pattern in requests.fates) {
                await new Promise(release => requests.held.push(release));
              }
              response.json = async () => answer;
              return response;
            };
            """;

    /** These requests do not reach the node. */
    void lose(String pattern) {
        setFate(pattern, "lost");
    }

    /** The node carries out these requests, but its answers do not arrive. */
    void loseAnswers(String pattern) {
        setFate(pattern, "unanswered");
    }

    /** The answers to these requests wait for {@link #release}. */
    void holdAnswers(String pattern) {
        setFate(pattern, "held");
    }

    private void setFate(String pattern, String fate) {
        browser.run("requests.fates[arguments[0]] = arguments[1]", pattern, fate);
    }

    void awaitHeld() {
        Until.holds(
                "an answer is held",
                () -> (Boolean) browser.run("return requests.held.length > 0"));
    }

    /** Ends all interference. Returns when the page has had a frame to draw the held answers. */
    void release() {
        browser.run("requests.fates = {}; requests.held.splice(0).forEach(release => release())");
        awaitFrame();
    }

    /** Waits until the page has drawn the answers and failures that it has got. */
    void awaitFrame() {
        browser.run(
                "return new Promise(drawn => requestAnimationFrame(() => requestAnimationFrame(drawn)))");
    }

    /** The requests since the last call. */
    List<String> takeSent() {
        return browser.strings("return requests.sent.splice(0)");
    }
}
