using System.Collections.Concurrent;
using System.Text.RegularExpressions;
using Deque.AxeCore.Commons;
using Microsoft.Playwright;
using Xunit;

namespace Swarm.BrowserTests;

/// <summary>A page in a browser profile of its own that records script errors, dialogs and foreign requests.</summary>
internal sealed class Tab : IAsyncDisposable
{
    // Of a rule that passes only one element is described, which saves much time.
    private const string Violations = """
        async rule => {
          const found = await axe.run({ resultTypes: ["violations"], ...(rule && { runOnly: [rule] }) });
          if (!rule && found.passes.length === 0) throw new Error("no rule has passed");
          return found.violations.map(one => `${location.href}: ${one.id}: ${one.nodes[0].html}`);
        }
        """;

    private static readonly string s_axe = new BundledAxeScriptProvider().GetScript();

    private readonly ConcurrentQueue<string> _faults = new();
    private readonly Uri _origin;

    private Tab(IPage page, Uri origin)
    {
        (Page, _origin) = (page, origin);
        page.SetDefaultTimeout((float)DashboardProcess.Limit.TotalMilliseconds);
        page.PageError += (_, error) => _faults.Enqueue(error);
        page.Dialog += (_, dialog) => _faults.Enqueue($"a script opened the dialog '{dialog.Message}'");
        page.Console += (_, message) => AddIf(message.Text.Contains("Content Security Policy"), message.Text);
        page.Request += (_, request) => AddIf(new Uri(request.Url).Authority != origin.Authority, request.Url);
    }

    internal IPage Page { get; }

    internal IEnumerable<string> Faults => _faults;

    internal static async Task<Tab> OpenAsync(IBrowser browser, Uri url, string? path = null)
    {
        Assertions.SetDefaultExpectTimeout((float)DashboardProcess.Limit.TotalMilliseconds);
        Tab tab = new(await browser.NewPageAsync(), url);
        await tab.GoAsync(path is null ? url.AbsoluteUri : path + url.Query);
        return tab;
    }

    /// <summary>Opens a URL, or a path below the one that the tab was opened with.</summary>
    internal Task GoAsync(string path) => Page.GotoAsync(new Uri(_origin, path.TrimStart('/')).AbsoluteUri);

    internal ILocatorAssertions Expect(string selector) => Assertions.Expect(Page.Locator(selector));

    /// <summary>Waits for a state of the page. A wait for the navigation itself may begin just after that.</summary>
    internal async Task WaitForPageAsync(string urlEnd)
    {
        await Assertions.Expect(Page).ToHaveURLAsync(new Regex(Regex.Escape(urlEnd) + "$"));
        await Page.EvaluateAsync(
            "document.readyState === 'complete' || new Promise(done => addEventListener('load', () => done()))");
    }

    /// <summary>Asserts that axe finds no violation in the light theme, and no low contrast in the dark one.</summary>
    internal async Task AssertAccessibleAsync()
    {
        // The library's RunAxe would load axe for each theme, and again in a second page that sums up the frames.
        Assert.Single(Page.Frames);
        await Page.EvaluateAsync(s_axe);
        await Page.EmulateMediaAsync(new() { ColorScheme = ColorScheme.Light });
        string[] light = await Page.EvaluateAsync<string[]>(Violations, "");
        await Page.EmulateMediaAsync(new() { ColorScheme = ColorScheme.Dark });
        string[] violations = [.. light, .. await Page.EvaluateAsync<string[]>(Violations, "color-contrast")];
        Assert.True(violations.Length == 0, string.Join('\n', violations));
    }

    public async ValueTask DisposeAsync() => await Page.CloseAsync();

    private void AddIf(bool isFault, string fault)
    {
        if (isFault)
        {
            _faults.Enqueue(fault);
        }
    }
}
