using System.Globalization;
using Swarm.Core.Authorisation;
using Swarm.Core.Primitives;
using Swarm.Core.Views;

namespace Swarm.Core.State.Ledger;

/// <summary>Applies an activity's retry policy: higher limits after it ran out of them, and a growing delay.</summary>
internal static class RetryEscalation
{
    private static readonly long s_maxTicks = TimeSpan.FromDays(3650).Ticks;

    /// <summary>Prepares the next attempt of an activity that failed and has a retry left.</summary>
    /// <returns>What changes for it, as a clause for the failure's message; empty if nothing does.</returns>
    internal static string Apply(
        CampaignRecord campaign, int index, ErrorCode code, MemberView view, ILinkedSites sites, long brokerMicros,
        int protocol)
    {
        ActivitySpec spec = campaign.Spec(index);
        if (spec.RetryPolicy is not { } policy)
        {
            return "";
        }

        // Only the site that ran it counts, because the log does not show all that keeps an activity from the others.
        bool Fits(ActivitySpec raised) =>
            view.Members.Any(member => CanRun(member, campaign.Owner, raised, brokerMicros, protocol))
            || sites.WouldRun(campaign.Activities[index].Holder, campaign.Owner, raised);
        string limit = "";
        if (code == ErrorCode.OutOfMemory && policy.MemoryPercent > 100)
        {
            ActivitySpec WithMemory(long bytes) =>
                spec with { Resources = spec.Resources with { MemoryBytes = bytes } };
            long wanted = Scale(spec.Resources.MemoryBytes, policy.MemoryPercent, long.MaxValue / 1024);
            long granted = Largest(spec.Resources.MemoryBytes, wanted, bytes => Fits(WithMemory(bytes)));
            campaign.Raise(index, WithMemory(granted));
            limit = Describe($"{granted / 1048576.0:0.#} MiB of memory", granted < wanted);
        }
        else if (code == ErrorCode.TimedOut && policy.TimePercent > 100 && spec.TimeLimit is { } time)
        {
            ActivitySpec WithTime(long ticks) => spec with { TimeLimit = TimeSpan.FromTicks(ticks) };
            long wanted = Scale(time.Ticks, policy.TimePercent, s_maxTicks);
            long granted = Largest(time.Ticks, wanted, ticks => Fits(WithTime(ticks)));
            campaign.Raise(index, WithTime(granted));
            limit = Describe($"a time limit of {TimeSpan.FromTicks(granted).TotalSeconds:0.###} s", granted < wanted);
        }
        else if (code == ErrorCode.TimedOut && protocol >= ProtocolVersion.RaisedWalltimes
            && BatchSystems.RaisesOnlyWalltime(spec) && BatchSystems.WalltimeOf(spec) is { } walltime)
        {
            ActivitySpec raised = BatchSystems.WithWalltime(
                spec, TimeSpan.FromTicks(Scale(walltime.Ticks, policy.TimePercent, s_maxTicks)));
            campaign.Raise(index, raised);
            limit = Describe($"a walltime of {BatchSystems.WalltimeOf(raised)?.TotalSeconds} s", isCapped: false);
        }

        ref ActivityRecord record = ref campaign.Activities[index];
        long first = policy.Delay.Ticks / TimeSpan.TicksPerMillisecond;
        record.DelayMillis = (int)Math.Min(
            first << Math.Min(record.Tries - 1, 31), RetryPolicy.MaxDelay.Ticks / TimeSpan.TicksPerMillisecond);
        string delay = record.DelayMillis > 0
            ? string.Create(CultureInfo.InvariantCulture, $" in {record.DelayMillis / 1000.0:0.###} s") : "";
        return delay.Length + limit.Length > 0 ? $"; retrying{delay}{limit}" : "";
    }

    private static string Describe(FormattableString limit, bool isCapped) =>
        $" with {limit.ToString(CultureInfo.InvariantCulture)}{(isCapped ? ", the most that an agent allows" : "")}";

    private static long Scale(long value, int percent, long max) =>
        Math.Max(value, (long)Int128.Min((Int128)value * percent / 100, max));

    // A limit that no agent grants would leave the activity queued for ever.
    private static long Largest(long low, long high, Func<long, bool> fits)
    {
        while (low < high)
        {
            long middle = high - ((high - low) / 2);
            (low, high) = fits(middle) ? (middle, high) : (low, middle - 1);
        }

        return low;
    }

    private static bool CanRun(Member member, CampaignOwner owner, ActivitySpec spec, long brokerMicros, int protocol)
    {
        long micros = (spec.TimeLimit?.Ticks ?? 0) / TimeSpan.TicksPerMicrosecond;
        Capabilities own = member.Capabilities;
        return (own.CanRun(member.Agent, owner, spec) && own.GetLifetimeRefusalReason(micros, brokerMicros) is null
                && (protocol < ProtocolVersion.WorkerGroups || own.GetExclusionReason(owner, spec) is null))
            || (own.Pilots?.From(own) is { } pilot
                && pilot.CanRun(default, owner, spec) && pilot.GetLifetimeRefusalReason(micros, 0) is null);
    }
}
