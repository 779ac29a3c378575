using Swarm.Agent.Execution.Environments;

namespace Swarm.Agent.Execution.Recreation;

/// <summary>The versions in the <see cref="ResolvedEnvironment.Description"/> that an attempt has recorded.</summary>
internal sealed class RecordedSoftware(string description)
{
    internal string[] Packages => WordsAfter("conda:");

    internal string[] Modules => WordsAfter("modules:");

    internal Digest? ImageDigest => WordsAfter("image:") is [var name] ? ImageName.Parse(name)?.Digest : null;

    /// <summary>A module's name with the version that was loaded, if that is known.</summary>
    internal string VersionOf(string module) =>
        Array.Find(Modules, loaded => loaded.StartsWith($"{module}/", StringComparison.Ordinal)) ?? module;

    // The record of a very large environment ends within a word.
    private string[] WordsAfter(string label) =>
    [
        .. description.Split('\n').Where(line => line.StartsWith(label, StringComparison.Ordinal))
            .SelectMany(line => line[label.Length..].Split(' ', StringSplitOptions.RemoveEmptyEntries))
            .Where(word => !word.EndsWith('…')),
    ];
}
