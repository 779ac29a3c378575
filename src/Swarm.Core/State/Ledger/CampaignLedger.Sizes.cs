using Swarm.Core.Primitives;

namespace Swarm.Core.State.Ledger;

// The sizes of inputs, and the automatic limits that follow from them.
internal sealed partial class CampaignLedger
{
    private bool HasSizes => _protocol >= ProtocolVersion.InputSizes;

    /// <summary>What its agent sizes an attempt with after staging; null if that does not size it.</summary>
    internal RequestSizer? AgentSizerOf(CampaignRecord campaign, int index) =>
        IsSizedByAgent(campaign, index) ? SizerOf(campaign, index) : null;

    private static long KnownInputBytes(CampaignRecord campaign, int index)
    {
        ActivitySpec spec = campaign.Graph.Activities[index];
        Int128 bytes = Math.Max(0, spec.InPlaceBytes);
        foreach (ActivityInput input in spec.Inputs)
        {
            if (input.Ref is DataRef.Output output && campaign.Graph.TryFind(output.Activity, out int producer))
            {
                bytes += campaign.Activities[producer].Outputs?.BytesAt(output.Path) ?? 0;
            }
            else if (input.Ref is DataRef.Relative bundled)
            {
                bytes += campaign.Graph.BytesAt(bundled.Path);
            }
        }

        return long.CreateSaturating(bytes);
    }

    private bool IsAutomatic(CampaignRecord campaign, int index) =>
        HasSizes && campaign.Graph.Activities[index].Automatic != AutomaticLimits.None;

    private bool IsSized(CampaignRecord campaign, int index) =>
        IsAutomatic(campaign, index) && !campaign.Sizes.IsFixed(index);

    private bool IsSizedByAgent(CampaignRecord campaign, int index) =>
        IsSized(campaign, index) && RequestSizer.IsLeftToAgent(campaign.Graph.Activities[index]);

    private RequestSizer SizerOf(CampaignRecord campaign, int index)
    {
        (SizeModel? memory, SizeModel? time) = _modelsOf(campaign, index);
        int slowest = View.Members.Min(member => (int?)member.Capabilities.SpeedPermille) ?? 1000;
        return new RequestSizer(memory, time, slowest, campaign.Sizes.FloorOf(index));
    }

    private void SizeReady(CampaignRecord campaign, int index)
    {
        ActivitySpec declared = campaign.Graph.Activities[index];
        if (HasSizes && declared.Inputs.Count > 0 && !RequestSizer.NeedsMeasuring(declared))
        {
            campaign.Sizes.SetInputBytes(index, KnownInputBytes(campaign, index));
        }

        // An attempt is sized once, because a proposal that was made for its first request may still be voted on.
        if (IsSized(campaign, index) && !IsSizedByAgent(campaign, index) && !campaign.Activities[index].WasReady)
        {
            campaign.Raise(index, SizerOf(campaign, index).Apply(declared, campaign.Sizes.InputBytesOf(index)));
        }
    }

    private void SetMeasuredSize(CampaignRecord campaign, int index, long inputBytes) =>
        campaign.Sizes.SetInputBytes(index, HasSizes ? inputBytes : 0);

    // The campaign keeps the size of the inputs, so its changes need not.
    private RunFigures ForChange(CampaignRecord campaign, int index, RunFigures figures) =>
        figures.InputBytes == 0 && (figures.Granted == default || IsAutomatic(campaign, index)) ? figures
            : figures with { InputBytes = 0, Granted = IsAutomatic(campaign, index) ? figures.Granted : default };

    /// <summary>
    /// Starts the next attempt after a failure that an automatic limit may have caused. That is the fault of neither
    /// the activity nor the agent, so it costs no retry.
    /// </summary>
    private bool TryEnlarge(CampaignRecord campaign, int index, ActivityOutcome.Failed failed, ApplyResult applied)
    {
        if (!IsSized(campaign, index))
        {
            return false;
        }

        ActivitySpec declared = campaign.Graph.Activities[index];
        (RunLimits granted, RunLimits ceiling) = (GrantedTo(campaign, index, failed), RunLimits.Of(declared));
        if (campaign.Sizes.TryRaise(index, failed.Code, granted, ceiling))
        {
            string limit = failed.Code == ErrorCode.OutOfMemory ? "memory" : "time";
            Retry(campaign, index, failed, $"; retrying with more {limit}", applied);
            return true;
        }

        // A program that lacks memory is not always killed: it may as well exit with an error of its own.
        bool isOfProgram = failed.Figures.RunMicros > 0 && failed.Code.IsRetryable() && !failed.Code.IsInfrastructure();
        if (isOfProgram && campaign.Sizes.TryRestore(index, granted, ceiling))
        {
            Retry(campaign, index, failed, "; retrying with the declared memory, in case it had too little", applied);
            return true;
        }

        // The declared limit was too small too, so its retry policy takes over from there.
        if (failed.Code is ErrorCode.OutOfMemory or ErrorCode.TimedOut
            && declared.RetryPolicy is { MemoryPercent: > 100 } or { TimePercent: > 100 })
        {
            campaign.Sizes.Fix(index);
            campaign.Raise(index, declared);
        }

        return false;
    }

    private void LearnFromKill(CampaignRecord campaign, int index, ActivityOutcome.Failed failed, ApplyResult applied)
    {
        ActivitySpec spec = campaign.Spec(index);
        if (HasSizes && failed.Code == ErrorCode.OutOfMemory)
        {
            long limit = spec.Automatic.HasFlag(AutomaticLimits.Memory)
                ? GrantedTo(campaign, index, failed).MemoryBytes : spec.Resources.MemoryBytes;
            applied.Killed.Add(new(campaign, index, 0, Math.Max(limit, failed.Figures.Usage.PeakMemoryBytes)));
        }
        else if (HasSizes && failed.Code == ErrorCode.TimedOut && spec.Checkpoint is null)
        {
            applied.Killed.Add(new(campaign, index, AtSpeedOne(campaign, index, failed.Figures.RunMicros), 0));
        }
    }

    private RunLimits GrantedTo(CampaignRecord campaign, int index, ActivityOutcome.Failed failed) =>
        IsSizedByAgent(campaign, index) ? failed.Figures.Granted : RunLimits.Of(campaign.Spec(index));

    private long AtSpeedOne(CampaignRecord campaign, int index, long micros)
    {
        long speed = View.Find(campaign.Activities[index].Holder.Agent)?.Capabilities.SpeedPermille ?? 1000;
        return long.CreateSaturating((Int128)micros * speed) / 1000;
    }
}
