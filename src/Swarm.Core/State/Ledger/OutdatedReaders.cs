using Swarm.Core.Primitives;

namespace Swarm.Core.State.Ledger;

/// <summary>
/// Keeps a campaign from mixing two versions of a result. If one is made again with other content, the activities that
/// read the earlier version run again, and so do their readers if their outputs differ in turn.
/// </summary>
internal static class OutdatedReaders
{
    /// <summary>The activities that have read, or are reading, other content than a producer has just made.</summary>
    internal static int[] Of(CampaignLedger ledger, CampaignRecord campaign, int producer) =>
        ledger.Protocol < ProtocolVersion.OutdatedReaders || campaign.Activities[producer].Attempt == Attempt.First
            ? [] : [.. campaign.Graph.Children(producer).ToArray().Where(one => IsOutdated(campaign, one, producer))];

    /// <summary>Withdraws their results and attempts. That uses up neither their retries nor their releases.</summary>
    internal static void RunAgain(
        CampaignLedger ledger, CampaignRecord campaign, int[] readers, int producer, ApplyResult applied)
    {
        foreach (int reader in readers)
        {
            if (campaign.Activities[reader].State == ActivityState.Completed)
            {
                ledger.Reopen(campaign, reader, applied);
            }
            else
            {
                ledger.Close(campaign, reader, false, applied);
            }

            string why = Explain(campaign, producer);
            campaign.Reuse.MustRun(reader, why);
            ledger.NextAttempt(campaign, reader, new ChangeReason(ErrorCode.None, why), applied);
        }

        // One may wait for another, or be skipped with it.
        foreach (int reader in readers.Where(one => campaign.Activities[one].State == ActivityState.Created))
        {
            ledger.AwaitParents(campaign, reader, applied);
        }
    }

    /// <summary>Why something that depends on a producer starts again.</summary>
    internal static string Explain(CampaignRecord campaign, int producer) =>
        $"'{campaign.Graph.Activities[producer].Name}' was made again, and its outputs differ";

    // A hook runs only for its event, and an approval is asked for again only while it holds work back.
    private static bool IsOutdated(CampaignRecord campaign, int reader, int producer)
    {
        ActivitySpec spec = campaign.Graph.Activities[reader];
        ActivityState state = campaign.Activities[reader].State;
        if (spec.Hook is not null || spec is { NeedsApproval: true, Outputs.Count: 0 }
            || !(state == ActivityState.Completed || state.IsOpen())
            || campaign.Reuse.ReplacedInput(reader, producer) is not { } read)
        {
            return false;
        }

        string name = campaign.Graph.Activities[producer].Name;
        OutputManifest made = campaign.Activities[producer].Outputs!;
        return spec.Inputs.Any(input => input.Ref is DataRef.Output output && output.Activity == name
            && Fingerprint.ProducedDigest(read, output.Path) != Fingerprint.ProducedDigest(made, output.Path));
    }
}
