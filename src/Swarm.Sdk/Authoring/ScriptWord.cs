namespace Swarm.Sdk.Authoring;

/// <summary>One word of a script, and whether it is an input that is left out if its producer fails.</summary>
internal readonly record struct ScriptWord(string Text, bool MayBeMissing = false);
