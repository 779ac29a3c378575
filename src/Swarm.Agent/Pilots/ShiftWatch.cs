using Swarm.Agent.Fabric;
using Swarm.Agent.Runtime;
using Swarm.Core;
using Swarm.Core.Pilots;

namespace Swarm.Agent.Pilots;

/// <summary>Checks once a second whether this temporary agent should leave.</summary>
internal sealed class ShiftWatch(ShiftOptions options, ICoreReader reader, DataFabric fabric, TimeProvider time)
{
    private static readonly TimeSpan s_pace = TimeSpan.FromSeconds(1);

    /// <summary>Waits until the agent should leave, and returns the reason.</summary>
    internal async Task<string> OverAsync(CancellationToken cancellationToken)
    {
        if (options == new ShiftOptions())
        {
            await Task.Delay(Timeout.InfiniteTimeSpan, time, cancellationToken);
        }

        Shift shift = new(new ShiftRules(
            options.Lasts is { } lasts ? new Instant((long)lasts.TotalMicroseconds) : null,
            (long?)options.Idle?.TotalMicroseconds));
        while (true)
        {
            await Task.Delay(s_pace, time, cancellationToken);
            string? why = await reader.QueryAsync(
                (core, now) =>
                {
                    bool isIn = core.Reading.View.Has(core.Self);
                    bool isBusy = !core.Reading.IsIdle || fabric.ActiveTransfers > 0;
                    return shift.WhyOver(isIn, isBusy, IsAlone(core.Reading, isIn), now);
                },
                cancellationToken);
            if (why is not null)
            {
                return why;
            }
        }
    }

    private bool IsAlone(CoreReading reading, bool isIn) =>
        options.For is { } agent && !(isIn && reading.View.Members.Any(member => member.Agent.Text == agent));
}
