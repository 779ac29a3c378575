using Swarm.Core.Primitives;

namespace Swarm.Core.Policies;

/// <summary>
/// What later activities may use at an agent without delaying the one for which it is reserved (EASY backfilling;
/// Lifka, JSSPP 1995): anything if they end before it can start, otherwise only what it will leave spare.
/// </summary>
/// <param name="StartMicros">After what time the reserved activity is expected to start.</param>
/// <param name="Spare">What will be free at that time beside the reserved activity.</param>
internal readonly record struct BackfillWindow(long StartMicros, ResourceSum Spare)
{
    /// <summary>Whether an activity may start now.</summary>
    /// <param name="needs">What it needs.</param>
    /// <param name="micros">How long it takes; null if that is unknown.</param>
    internal bool Admits(Resources needs, long? micros) => micros < StartMicros || Spare.Covers(needs);

    /// <summary>The window after such an activity has started.</summary>
    internal BackfillWindow After(Resources needs, long? micros) =>
        micros < StartMicros ? this : this with { Spare = Spare.Minus(needs) };
}
