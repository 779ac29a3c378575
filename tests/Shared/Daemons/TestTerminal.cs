using Xunit;

namespace Swarm.Tests;

/// <summary>A command in a terminal of 80 columns and 24 rows, which a private tmux server emulates.</summary>
internal sealed class TestTerminal : IAsyncDisposable
{
    internal const int Columns = 80;
    internal const int Rows = 24;

    private static readonly TimeSpan s_limit = TimeSpan.FromMinutes(2);

    private readonly TestHome _home;
    private readonly string _files;

    private TestTerminal(TestHome home) => (_home, _files) = (home, home.File($"tty-{Path.GetRandomFileName()}"));

    private string CodeFile => $"{_files}.code";

    /// <summary>Starts <c>swarm</c>.</summary>
    internal static Task<TestTerminal> StartSwarmAsync(TestHome home, params string[] arguments) =>
        StartAsync(home, [.. SwarmBinary.Command, .. arguments]);

    /// <summary>Starts a program in the home's folder, with colours enabled.</summary>
    internal static async Task<TestTerminal> StartAsync(TestHome home, params string[] command)
    {
        TestTerminal terminal = new(home);

        // tmux splits its own arguments at ';', so the command is in a file. The shell survives Ctrl-C to record the
        // exit code, and then keeps the screen. The title is set behind all output, so it tells that tmux has read it.
        await File.WriteAllTextAsync($"{terminal._files}.sh", $"""
            trap : INT
            {string.Join(' ', command.Select(Quote))}
            echo $? >{Quote(terminal.CodeFile)}
            printf '\033]2;ended\007'
            while read -r _; do :; done

            """);
        await terminal.TmuxAsync(
            "new-session", "-d", "-x", $"{Columns}", "-y", $"{Rows}", "/bin/sh", $"{terminal._files}.sh");
        return terminal;
    }

    /// <summary>The 24 rows that the user sees, as plain text without trailing spaces.</summary>
    internal async Task<string[]> ReadScreenAsync() => (await TmuxAsync("capture-pane", "-p")).Split('\n');

    /// <summary>The rows that have scrolled off the screen, followed by those on it.</summary>
    internal async Task<string[]> ReadScrollbackAsync() =>
        (await TmuxAsync("capture-pane", "-p", "-S", "-")).Split('\n');

    /// <summary>Presses keys, which have tmux's names: <c>y</c>, <c>Enter</c>, <c>C-c</c>.</summary>
    internal Task PressAsync(params string[] keys) => TmuxAsync(["send-keys", .. keys]);

    /// <summary>Waits until a row has the text, and returns that screen.</summary>
    internal async Task<string[]> WaitForTextAsync(string text)
    {
        string[] screen = [];
        bool HasText() => screen.Any(row => row.Contains(text, StringComparison.Ordinal));
        await WaitAsync(
            async () =>
            {
                bool hasEnded = await HasEndedAsync();
                screen = await ReadScreenAsync();
                return hasEnded || HasText();
            },
            $"the screen shows '{text}'");
        Assert.True(HasText(), $"The command ended without showing '{text}':\n{string.Join('\n', screen)}");
        return screen;
    }

    /// <summary>Waits until the command has ended and its output is on the screen. Returns the exit code.</summary>
    internal async Task<int> WaitForExitAsync()
    {
        await WaitAsync(HasEndedAsync, "the command ends");
        return int.Parse(await File.ReadAllTextAsync(CodeFile));
    }

    public async ValueTask DisposeAsync() => await TmuxAsync("kill-server");

    private static string Quote(string word) => $"'{word.Replace("'", @"'\''", StringComparison.Ordinal)}'";

    private async Task<bool> HasEndedAsync() =>
        File.Exists(CodeFile) && await TmuxAsync("display-message", "-p", "#{pane_title}") == "ended";

    private async Task WaitAsync(Func<Task<bool>> condition, string what)
    {
        try
        {
            await Until.HoldsAsync(condition, s_limit, what);
        }
        catch (TimeoutException late)
        {
            throw new TimeoutException($"{late.Message}\n{string.Join('\n', await ReadScreenAsync())}", late);
        }
    }

    private async Task<string> TmuxAsync(params string[] arguments)
    {
        await using ChildProgram tmux = ChildProgram.Start(
            ["tmux", "-u", "-f", "/dev/null", "-S", $"{_files}.sock", .. arguments],
            [.. _home.Variables, new("NO_COLOR", null), new("CI", null), new("TMUX", null), new("LC_ALL", "C.UTF-8")],
            _home.Folder);
        return (await tmux.WaitAsync(TestHome.CommandTimeout)).AssertSuccess().Output;
    }
}
