using Swarm.Model;

namespace Swarm.Plugins;

/// <summary>The cancellation of a program or a job that has stopped, with what it had used.</summary>
internal sealed class ProgramStoppedException(ProgramUsage usage, CancellationToken cancellationToken)
    : OperationCanceledException(cancellationToken)
{
    internal ProgramUsage Usage => usage;

    /// <summary>What a failure says about the usage; none unless it is of this kind.</summary>
    internal static ProgramUsage UsageOf(Exception? failure) =>
        (failure as ProgramStoppedException)?.Usage ?? ProgramUsage.None;
}
