using Swarm.Agent.Configuration;
using Swarm.Agent.Execution.Isolation;
using Swarm.Agent.Platform;
using Swarm.Agent.Programs;

namespace Swarm.Agent.Execution.Executors;

/// <summary>Explains the failure of a sandboxed program that names a path which its sandbox hides.</summary>
internal sealed class HiddenPathHint(ProgramSetup setup, ExecutionOptions options)
{
    private const int MaxPaths = 200;

    /// <summary>The hint for the message of a failure; null if no such path is known.</summary>
    internal string? For(string message)
    {
        string[] named = [.. PathsIn(string.Join('\n', setup.Workspace.Order.Spec.Arguments))];
        string[] mentioned = [.. PathsIn(message)];

        // An owner who must be sandboxed may not learn which of the hidden files exist.
        IEnumerable<string> suspects = setup.GetIsolationReason(options) is null
            ? mentioned.Union(named).Where(path => FileCalls.RealPath(path) is not null) : mentioned.Intersect(named);
        return suspects.FirstOrDefault(IsHidden) is not { } hidden ? null
            : $"the sandbox hides '{Printable.Of(hidden, 300)}'; make it an input of the step, or ask the operator to "
                + "add its folder to execution.sandboxShows";
    }

    private static IEnumerable<string> PathsIn(string text) => ScriptHints.Token().Matches(text)
        .Select(word => word.Value.Split('=')[^1].Trim(':', ',', '‘', '’').TrimEnd('/'))
        .Where(word => word.StartsWith('/') && !word.Contains('\0')).Select(Path.GetFullPath).Distinct().Take(MaxPaths);

    // A hidden folder is there, but empty.
    private bool IsHidden(string path) =>
        Sandbox.HiddenWith(setup.Hidden, options)
            .Any(hidden => RefPath.IsWithin(path, hidden) && (path != hidden || !Directory.Exists(path)))
        && !options.SandboxShows.Concat(setup.SandboxMounts.Select(mount => mount.Target)).Append(setup.Workspace.Root)
            .Any(shown => RefPath.IsWithin(path, shown) || RefPath.IsWithin(shown, path));
}
