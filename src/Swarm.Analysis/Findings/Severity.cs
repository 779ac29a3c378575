namespace Swarm.Analysis.Findings;

/// <summary>How much a finding matters.</summary>
public enum Severity
{
    /// <summary>It explains the campaign's course and needs no action.</summary>
    Info,

    /// <summary>It cost time or may do so, but the campaign can complete.</summary>
    Warning,

    /// <summary>The campaign cannot complete until it is resolved.</summary>
    Error,
}
