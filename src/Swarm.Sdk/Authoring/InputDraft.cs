namespace Swarm.Sdk.Authoring;

/// <summary>An unvalidated input, and whether it is the script to execute.</summary>
internal sealed record InputDraft(Input Input, bool IsScript = false);
