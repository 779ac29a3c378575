namespace Swarm.Analysis.Traces;

/// <summary>A group of like activities: a pattern of their names, such as <c>align-*</c>, and their plugin.</summary>
public sealed record ActivityKind(string Name, string Plugin);
