using System.Text;
using Swarm.Agent.Storage.Workspaces;
using Swarm.Plugins;

namespace Swarm.Agent.Staging.Inputs;

/// <summary>The inputs of an attempt, in place in its workspace.</summary>
internal sealed record StagedInputs(InputLayout Layout, InputWatch Watch)
{
    /// <summary>Their locations, in declaration order.</summary>
    internal IReadOnlyList<StagedInput> Locations { get; init; } = [];

    /// <summary>The files of each declared input.</summary>
    internal IReadOnlyList<IReadOnlyList<PlannedFile>> Plans { get; init; } = [];

    /// <summary>Changes when any input differs from an earlier attempt's.</summary>
    internal string Key { get; init; } = "";

    /// <summary>What the author should know about how they were placed.</summary>
    internal IReadOnlyList<string> Warnings { get; init; } = [];

    /// <summary>When staging began, in nanoseconds since 1970, if it followed other activities; otherwise 0.</summary>
    internal long BeganNanos { get; init; }

    /// <summary>Whether any is mounted or linked.</summary>
    internal bool AreAnyShared => Layout.Mounts.Count > 0 || Watch.HasLinks;

    /// <summary>What a workspace holds without staging: nothing, or what an earlier attempt has placed.</summary>
    internal static StagedInputs FoundIn(Workspace workspace, InputWatch watch) =>
        new(new InputLayout(workspace, []), watch);

    /// <summary>
    /// Computes <see cref="Key"/>. Files read in place are identified by size and time, to avoid hashing them.
    /// </summary>
    internal static string KeyOf(IEnumerable<PlannedFile> files)
    {
        using DigestBuilder key = new();
        foreach (PlannedFile file in files.OrderBy(file => file.Target, StringComparer.Ordinal))
        {
            string content = file.Digest?.ToString() ?? $"{file.SizeBytes} {file.WrittenNanos}";
            key.Append(Encoding.UTF8.GetBytes($"{file.Target}\n{content}\n"));
        }

        return key.Finish().ToString();
    }

    /// <summary>Whether an absolute path is a mounted or linked input.</summary>
    internal bool IsShared(string path) =>
        Layout.IsMounted(path) || Watch.Linked.Any(input => Layout.Workspace.PathOf(input.Name) == path);
}
