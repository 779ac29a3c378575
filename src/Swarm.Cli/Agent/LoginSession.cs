using System.Text.RegularExpressions;
using Swarm.Plugins;

namespace Swarm.Cli.Agent;

/// <summary>
/// The login from which an agent is detached. logind may end all processes in a login's cgroup, even for a user who
/// lingers, and <c>setsid</c> does not leave that cgroup.
/// </summary>
/// <param name="user">The account's name.</param>
/// <param name="lingers">Whether its systemd runs without a login.</param>
/// <param name="runner">Runs systemd's tools.</param>
internal sealed partial class LoginSession(string user, bool lingers, IProcessRunner runner)
{
    private const string Root = "root";
    private const string Cgroups = "/proc/self/cgroup";

    /// <summary>Whether this user's systemd runs without a login.</summary>
    internal static bool Lingers => File.Exists($"/var/lib/systemd/linger/{Environment.UserName}");

    /// <summary>The login of this process; null if logind has none for it.</summary>
    internal static LoginSession? Find() => File.Exists(Cgroups) && SessionScope().IsMatch(File.ReadAllText(Cgroups))
        ? new(Environment.UserName, Lingers, new HostProcessRunner()) : null;

    /// <summary>The words that start a program outside the login, with the same process id; none if none do.</summary>
    /// <param name="warn">Is told if the program will end with the login.</param>
    /// <param name="cancellationToken">Ends the search.</param>
    internal async Task<string[]> FindLauncherAsync(Action<string> warn, CancellationToken cancellationToken)
    {
        // Without lingering, a user's scope would end at the last logout, even on a host that spares logins.
        string[] scope =
            ["systemd-run", user == Root ? "--system" : "--user", "--scope", "--quiet", "--property=Delegate=yes"];

        // Versions before 254 lack the option, and expand no variables in arguments.
        string[][] launchers = user == Root || lingers ? [[.. scope, "--expand-environment=no"], scope] : [];
        foreach (string[] launcher in launchers)
        {
            if (await RunAsync([.. launcher, "true"], cancellationToken) is not null)
            {
                return launcher;
            }
        }

        if (await RunAsync(["loginctl", "show-session"], cancellationToken) is { } settings && EndsProcesses(settings))
        {
            warn("this host ends the processes of a login when it is closed or idle, and so this agent and its "
                + "programs. Stop the agent, and start it with --service or after 'loginctl enable-linger'");
        }

        return [];
    }

    private bool EndsProcesses(string settings)
    {
        ILookup<string, string> values = (
            from line in settings.Split('\n')
            let pair = line.Split('=', 2)
            from word in pair.Skip(1).SelectMany(value => value.Split(' ', StringSplitOptions.RemoveEmptyEntries))
            select (Name: pair[0], Word: word)).ToLookup(one => one.Name, one => one.Word);
        bool isKilled = values.Contains("KillOnlyUsers")
            ? values["KillOnlyUsers"].Contains(user) : values["KillUserProcesses"].Contains("yes");
        return (isKilled && !values["KillExcludeUsers"].DefaultIfEmpty(Root).Contains(user))
            || values["StopIdleSessionUSec"].Any(limit => limit != "infinity");
    }

    // The program's output; null if it fails.
    private async Task<string?> RunAsync(string[] words, CancellationToken cancellationToken)
    {
        ProcessSpec process = new()
        {
            FileName = words[0],
            Arguments = words[1..],
            WorkingDirectory = "/",
            Environment = new Dictionary<string, string>(),
        };
        return await runner.RunAsync(process, cancellationToken) is { End: ProcessEnd.Exited, ExitCode: 0 } result
            ? result.OutputTail : null;
    }

    [GeneratedRegex(@"/session-[^/]+\.scope$", RegexOptions.Multiline)]
    private static partial Regex SessionScope();
}
