namespace Swarm.Core.Messages;

/// <summary>An earlier result that an attempt checks and adopts instead of running the activity.</summary>
/// <param name="Activity">The activity that produced it.</param>
/// <param name="Attempt">The attempt that produced it.</param>
/// <param name="Outputs">Its outputs.</param>
/// <param name="Provenance">What the producer saw outside the campaign.</param>
public sealed record ReuseCandidate(ActivityId Activity, Attempt Attempt, OutputManifest Outputs, Provenance Provenance)
{
    /// <summary>Whether the programs on the host must be unchanged too, as for a repeatable activity.</summary>
    public bool ChecksHost { get; init; }

    /// <summary>False for intermediate outputs that no activity is expected to read again.</summary>
    public bool NeedsOutputs { get; init; } = true;
}
