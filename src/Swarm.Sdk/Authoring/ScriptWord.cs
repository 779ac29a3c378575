namespace Swarm.Sdk.Authoring;

/// <summary>One word of a script, and whether it is an input that is left out if its producer fails.</summary>
internal readonly record struct ScriptWord(string Text, bool MayBeMissing = false)
{
    /// <summary>The word in single quotes, if it must be written in this way; otherwise null.</summary>
    internal string? Literal { get; init; }
}
