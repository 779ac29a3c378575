using Swarm.Core.Messages;
using Swarm.Core.Policies;
using Swarm.Core.Settings;
using Swarm.Core.State;
using Swarm.Core.State.Ledger;
using Swarm.Core.Views;

namespace Swarm.Core.Local.Consensus;

/// <summary>
/// Decides whether the late bid of a faster member is worth a longer wait. The proposer and the members that time its
/// ballot apply the same rule.
/// </summary>
internal sealed class LongBidWait(CoreSettings settings, ReplicatedState state)
{
    // The run must be shorter by ten times the wait, and by a fifth.
    private const int MinGainInWaits = 10;
    private const int MinGainPercent = 20;

    private (long Epoch, int Slowest, int Fastest) _speeds = (-1, 0, 0);

    private (int Slowest, int Fastest) Speeds
    {
        get
        {
            if (_speeds.Epoch != state.View.Epoch)
            {
                int[] all = [.. state.View.Members.Select(member => member.Capabilities.SpeedPermille)];
                _speeds = (state.View.Epoch, all.Min(), all.Max());
            }

            return (_speeds.Slowest, _speeds.Fastest);
        }
    }

    // Policies that assign at once always wait long, and fcfs and sjf ignore speed.
    private bool Applies => Speeds.Slowest < Speeds.Fastest
        && state.Policy is { BindsEarly: false } and not (FcfsPolicy or SjfPolicy);

    /// <summary>Whether the proposer of a bucket may be waiting for a faster member.</summary>
    internal bool MayPayIn(int bucket) => Applies && state.Ledger.Ready.AdmittedIn(bucket).Take(Batch.MaxItems)
        .Any(ready => MayPay(state.Ledger.Find(ready.Activity.Campaign)!, ready.Index));

    /// <summary>Whether an activity would end clearly sooner at the fastest member than at the slowest.</summary>
    internal bool MayPay(CampaignRecord campaign, int index) =>
        Applies && IsClearGain(campaign, index, Speeds.Slowest, Speeds.Fastest);

    /// <summary>Whether a member has the cores for an activity, and would end it clearly sooner than another.</summary>
    internal bool Pays(CampaignRecord campaign, int index, Member awaited, Member chosen) =>
        IsClearGain(campaign, index, chosen.Capabilities.SpeedPermille, awaited.Capabilities.SpeedPermille)
        && awaited.Capabilities.Total.MilliCores - state.Ledger.HeldMilliCores(awaited.Agent)
            >= campaign.Spec(index).Resources.MilliCores;

    private bool IsClearGain(CampaignRecord campaign, int index, int slowPermille, int fastPermille)
    {
        long slow = state.History.ExpectedMicros(campaign.Graph, index, slowPermille);
        long gain = slow - state.History.ExpectedMicros(campaign.Graph, index, fastPermille);
        return state.History.IsKnown(campaign.Graph, index)
            && gain >= Math.Max(MinGainInWaits * settings.EarlyBindingWaitMicros, slow / 100 * MinGainPercent);
    }
}
