using Microsoft.Playwright;
using Xunit;

namespace Swarm.BrowserTests;

/// <summary>Chromium, and one agent with a dashboard and a finished campaign, shared by all tests.</summary>
public sealed class DashboardFixture : IAsyncLifetime
{
    internal const string Markup = "<img src=x onerror=alert(1)>";

    /// <summary>A name that the browser resolves to the loopback address.</summary>
    internal const string PortalHost = "portal.test";

    // A PNG image of one pixel.
    internal const string Png =
        "iVBORw0KGgoAAAANSUhEUgAAAAEAAAABCAYAAAAfFcSJAAAADUlEQVR42mNk+M9QDwADhgGAWjR9awAAAABJRU5ErkJggg==";

    private IPlaywright? _playwright;

    internal TestPrograms Programs { get; } = new();

    internal IBrowser Browser { get; private set; } = null!;

    internal TestSwarm Swarm { get; private set; } = null!;

    internal DashboardProcess Dashboard { get; private set; } = null!;

    /// <summary>The id of a campaign with results, a failure, and markup in its names, logs and files.</summary>
    internal string Campaign { get; private set; } = "";

    public async ValueTask InitializeAsync()
    {
        if (RequiresToolAttribute.GetSkipReason("nats-server", "chromium") is not null)
        {
            return;
        }

        await Programs.InitializeAsync();
        Swarm = await TestSwarm.StartAsync(Programs, output: null, "solo");
        Campaign = await Swarm.DispatchAsync(
            "solo",
            "survey " + Markup,
            "--bash", "measure", "echo 42 > raw.txt", "--writes", "raw.txt",
            "--bash", "draw",
            $"echo {Png} | base64 -d > plot.png; echo '<svg onload=\"alert(1)\"/>' | tee plot.svg > fake.png; "
            + "echo '<script>alert(1)</script>'",
            "--reads", "measure", "--writes", "plot.png", "--writes", "plot.svg", "--writes", "fake.png",
            "--bash", Markup, $"echo '{Markup} is broken' >&2; exit 3", "--after", "measure",
            "--noop", "publish", "--after", Markup);
        Dashboard = await DashboardProcess.StartAsync(Swarm.Home, "--no-browser");
        _playwright = await Playwright.CreateAsync();
        Browser = await _playwright.Chromium.LaunchAsync(new()
        {
            ExecutablePath = RequiresToolAttribute.Find("chromium"),
            Args =
            [
                "--disable-gpu", "--disable-background-networking", "--no-proxy-server",
                $"--host-resolver-rules=MAP {PortalHost} 127.0.0.1",
            ],
        });
        await Swarm.WaitForEndAsync(Campaign, "solo");
    }

    public async ValueTask DisposeAsync()
    {
        // A start that failed has set only some of them.
        foreach (IAsyncDisposable? part in new IAsyncDisposable?[] { Browser, Dashboard, Swarm })
        {
            await (part?.DisposeAsync() ?? default);
        }

        _playwright?.Dispose();
        await Programs.DisposeAsync();
    }
}
