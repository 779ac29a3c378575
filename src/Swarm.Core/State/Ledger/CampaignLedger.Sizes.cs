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
        return new RequestSizer(memory, time, slowest);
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
    /// Gives an activity its declared limits for good once its program has failed, because the earlier runs may not
    /// apply to it. If a lower limit may have been the cause, the next attempt starts now, and costs no retry.
    /// </summary>
    private bool TryEnlarge(CampaignRecord campaign, int index, ActivityOutcome.Failed failed, ApplyResult applied)
    {
        // A program that lacks memory is not always killed: it may as well exit with an error of its own.
        bool isKill = failed.Code is ErrorCode.OutOfMemory or ErrorCode.TimedOut;
        bool isOfProgram = failed.Figures.RunMicros > 0 && failed.Code.IsRetryable() && !failed.Code.IsInfrastructure();
        if (!IsSized(campaign, index) || !(isKill || isOfProgram))
        {
            return false;
        }

        // An agent that was restarted meanwhile reports 0 as granted.
        ActivitySpec declared = campaign.Graph.Activities[index];
        (RunLimits granted, RunLimits ceiling) = (GrantedTo(campaign, index, failed), RunLimits.Of(declared));
        campaign.Sizes.Fix(index);
        campaign.Raise(index, declared);
        if (granted.ExceededBy(failed.Code) < ceiling.ExceededBy(failed.Code))
        {
            // The plugin's message would advise to declare more, which does not help.
            failed = failed with { Message = $"exceeded its automatic {NameLimit(granted, failed.Code)}" };
            Retry(campaign, index, failed, "; running it again with the declared request", applied);
            return true;
        }

        if (isOfProgram && granted.MemoryBytes < ceiling.MemoryBytes)
        {
            Retry(campaign, index, failed, "; retrying with the declared memory, in case it had too little", applied);
            return true;
        }

        return false;
    }

    private static string NameLimit(RunLimits granted, ErrorCode exceeded) => exceeded switch
    {
        _ when granted == default => "request",
        ErrorCode.OutOfMemory => $"memory of {granted.MemoryBytes >> 20} MiB",
        _ => $"time limit of {granted.Micros / 60_000_000} min",
    };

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
