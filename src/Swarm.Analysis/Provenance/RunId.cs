namespace Swarm.Analysis.Provenance;

/// <summary>Names an activity by its campaign's id and its index.</summary>
public readonly record struct RunId(string Campaign, int Index);
