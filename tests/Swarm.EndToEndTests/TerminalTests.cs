using Swarm.EndToEndTests.Support;
using Xunit;

namespace Swarm.EndToEndTests;

/// <summary>What a user sees in a terminal of 80 by 24.</summary>
[Collection<CommandCollection>]
public sealed class TerminalTests(SoloSwarm solo, ITestOutputHelper output) : IDisposable
{
    public void Dispose() => solo.WriteLogs(output);

    [RequiresTool("tmux")]
    public async Task The_terminal_has_its_size_wraps_scrolls_and_takes_keys()
    {
        await using TestHome home = new();
        await using TestTerminal terminal = await TestTerminal.StartAsync(
            home, "sh", "-c", "seq 30; stty size; printf '%085d\\n' 0; printf 'name? '; read -r n; echo hi $n; exit 7");

        await terminal.WaitForTextAsync("name?");
        await terminal.PressAsync("ann", "Enter");

        Assert.Equal(7, await terminal.WaitForExitAsync());
        string[] screen = await terminal.ReadScreenAsync();
        Assert.Equal(TestTerminal.Rows, screen.Length);
        Assert.Equal(["30", "24 80", new string('0', 80), "00000", "name? ann", "hi ann", ""], screen[^7..]);
        Assert.Equal("1", (await terminal.ReadScrollbackAsync())[0]);
    }

    [RequiresTool("nats-server", "tmux")]
    public async Task A_watch_replaces_its_live_display_with_one_summary()
    {
        TestSwarm swarm = await solo.UseAsync();
        string id = await swarm.DispatchAsync(
            "solo", "live", "--bash", "align", swarm.WaitFor("aligned"), "--noop", "report", "--after", "align");
        await using TestTerminal terminal = await TestTerminal.StartSwarmAsync(swarm.Home, "campaign", "watch", id);

        string[] live = await terminal.WaitForTextAsync("1 running");
        swarm.Open("aligned");

        Assert.Equal(0, await terminal.WaitForExitAsync());
        string[] rows = await terminal.ReadScrollbackAsync();
        Assert.DoesNotContain(live, row => row.Contains("2 total, 2 completed", StringComparison.Ordinal));
        Assert.Single(rows, row => row.Contains("2 total, 2 completed", StringComparison.Ordinal));
        Assert.DoesNotContain(rows, row => row.Contains("Running", StringComparison.Ordinal));
    }

    [RequiresTool("nats-server", "tmux")]
    [Trait("Tier", "Full")]
    public async Task The_live_display_and_the_lists_fit_the_screen()
    {
        TestSwarm swarm = await solo.UseAsync();
        string id = await swarm.DispatchAsync(
            "solo",
            [
                "a-wide-campaign",
                .. Enumerable.Range(0, 40).SelectMany(i => (string[])
                [
                    "--bash", $"haplotypecaller-NA12878_tumour_replicate{i}-chromosome{i}", swarm.WaitFor("called"),
                    "--step", "haplotypecaller",
                ]),
            ]);
        await using TestTerminal watch = await TestTerminal.StartSwarmAsync(swarm.Home, "campaign", "watch", id);

        string[] live = await watch.WaitForTextAsync("activities more");
        swarm.Open("called");

        Assert.StartsWith("a-wide-campaign  ", live[0], StringComparison.Ordinal);
        Assert.Single(live, row => row.StartsWith("haplotypecaller  ░", StringComparison.Ordinal));
        Assert.Equal(0, await watch.WaitForExitAsync());

        await using TestTerminal agents = await TestTerminal.StartSwarmAsync(swarm.Home, "agent", "list");
        Assert.Equal(0, await agents.WaitForExitAsync());
        Assert.Equal(
            ["AGENT", "solo"],
            (await agents.ReadScreenAsync()).Where(row => row.Length > 0).Select(row => row.Split(' ')[0]));
    }

    [RequiresTool("nats-server", "tmux")]
    [Trait("Tier", "Full")]
    [Trait("Run", "CI")]
    public async Task What_a_program_prints_is_intact_and_in_order_around_the_live_display()
    {
        await using TestHome home = new();
        home.File("c.cs", $$"""
            Console.Write("name? ");
            string? name = Console.ReadLine();
            var c = new Swarm.Sdk.Campaign("talk");
            c.Step("gate").Bash($"until [ -e {{home.File("open")}} ]; do sleep 0.1; done");
            var run = await c.DispatchAsync();
            while (!File.Exists("{{home.File("print")}}")) { Thread.Sleep(20); }
            for (int i = 0; i < 100; i++) { (i % 2 == 0 ? Console.Out : Console.Error).WriteLine($"={i}"); }
            Console.WriteLine($"\e[32m{name}\e[0m");
            Console.WriteLine("10%\r99%");
            Console.WriteLine(string.Concat(Enumerable.Repeat("abcdef ", 800)) + "end");
            Console.Write("loss: ");
            await run.Completion;
            Console.WriteLine(0.5);
            Console.Error.Write("bye");
            """);
        await using TestTerminal terminal =
            await TestTerminal.StartSwarmAsync(home, "campaign", "run", "c.cs", "--local");

        await terminal.WaitForTextAsync("name?");
        await terminal.PressAsync("ann", "Enter");
        await terminal.WaitForTextAsync("1 running");
        home.File("print", "");
        await terminal.WaitForTextAsync("loss:");
        home.File("open", "");

        Assert.Equal(0, await terminal.WaitForExitAsync());
        string[] rows = await terminal.ReadScrollbackAsync();
        string[] expected =
        [
            .. Enumerable.Range(0, 100).Select(i => $"={i}"), "ann", "99%",
            .. (string.Concat(Enumerable.Repeat("abcdef ", 800)) + "end").Chunk(TestTerminal.Columns)
                .Select(row => new string(row).TrimEnd()),
        ];
        Assert.Contains("name? ann", rows);
        Assert.Equal(expected, rows.SkipWhile(row => row != "=0").Take(expected.Length));
        Assert.Equal(["loss: 0.5", "bye"], rows.Where(row => row is "bye" || row.Contains("loss:")));
        Assert.DoesNotContain(rows, row => row.Contains("1 running", StringComparison.Ordinal));
    }

    [RequiresTool("nats-server", "tmux")]
    public async Task Ctrl_C_ends_a_watch_and_the_campaign_goes_on()
    {
        TestSwarm swarm = await solo.UseAsync();
        string id = await swarm.DispatchAsync("solo", "left", "--bash", "scan", swarm.WaitFor("scanned"));
        await using TestTerminal terminal = await TestTerminal.StartSwarmAsync(swarm.Home, "campaign", "watch", id);
        await terminal.WaitForTextAsync("scan");

        await terminal.PressAsync("C-c");

        Assert.Equal(130, await terminal.WaitForExitAsync());
        swarm.Open("scanned");
        Assert.Equal("Completed", (await swarm.WaitForEndAsync(id, "solo")).State);
    }
}
