using Swarm.Cli.Agent;
using Swarm.Plugins;
using Xunit;

namespace Swarm.UnitTests.Cli;

/// <summary>How a detached agent leaves its login. <c>tests/systemd.sh</c> tries that with logind.</summary>
public sealed class LoginSessionTests
{
    private readonly List<string> _warnings = [];

    [Theory]
    [InlineData("ann", true, "", "--user --expand-environment=no")]
    [InlineData("ann", true, "--expand-environment=no", "--user --property=Delegate=yes")]
    [InlineData("root", false, "", "--system --expand-environment=no")]
    public async Task A_scope_is_used_if_it_outlasts_the_login(string user, bool lingers, string refused, string words)
    {
        string[] launcher = await FindAsync(user, lingers, new Tools("KillUserProcesses=yes", refused));

        Assert.Equal(("systemd-run", words), (launcher[0], $"{launcher[1]} {launcher[^1]}"));
        Assert.Empty(_warnings);
    }

    [Theory]
    [InlineData("KillUserProcesses=no\nStopIdleSessionUSec=infinity", 0)]
    [InlineData("KillUserProcesses=yes", 1)]
    [InlineData("KillExcludeUsers=root ann\nKillUserProcesses=yes", 0)]
    [InlineData("KillOnlyUsers=bob\nKillUserProcesses=yes", 0)]
    [InlineData("KillOnlyUsers=bob ann\nKillUserProcesses=no", 1)]
    [InlineData("KillUserProcesses=no\nStopIdleSessionUSec=15min", 1)]
    public async Task A_user_who_does_not_linger_is_warned_only_if_logind_ends_processes(string settings, int warnings)
    {
        Assert.Empty(await FindAsync("ann", lingers: false, new Tools(settings, "")));
        Assert.Equal(warnings, _warnings.Count);
    }

    [Fact]
    public async Task An_agent_starts_with_a_warning_if_systemd_makes_no_scope()
    {
        Assert.Empty(await FindAsync("ann", lingers: true, new Tools("KillUserProcesses=yes", "--scope")));
        Assert.Single(_warnings);
    }

    private Task<string[]> FindAsync(string user, bool lingers, Tools tools) =>
        new LoginSession(user, lingers, tools).FindLauncherAsync(_warnings.Add, CancellationToken.None);

    private sealed class Tools(string settings, string refused) : IProcessRunner
    {
        public ValueTask<ProcessResult> RunAsync(ProcessSpec process, CancellationToken cancellationToken) =>
            new(new ProcessResult(ProcessEnd.Exited, process.Arguments.Contains(refused) ? 1 : 0, settings, ""));
    }
}
