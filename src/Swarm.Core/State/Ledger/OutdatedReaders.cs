using Swarm.Core.Primitives;

namespace Swarm.Core.State.Ledger;

/// <summary>
/// Keeps a campaign from mixing two versions of a result. If one is made again with other content, the activities that
/// read the earlier version run again, and so do their readers if their outputs differ in turn. If one of them does not
/// complete, its readers are treated as if it had never done so.
/// </summary>
internal static class OutdatedReaders
{
    /// <summary>
    /// The activities that have read, or are reading, other content than a producer has just made, and those that
    /// carry their outputs on to an approval.
    /// </summary>
    internal static int[] Of(CampaignLedger ledger, CampaignRecord campaign, int producer)
    {
        if (ledger.Protocol < ProtocolVersion.OutdatedReaders || campaign.Activities[producer].Attempt == Attempt.First)
        {
            return [];
        }

        int[] direct =
            [.. campaign.Graph.Children(producer).ToArray().Where(one => IsOutdated(campaign, one, producer))];
        return [.. direct.Union(UnderReview(campaign, direct))];
    }

    /// <summary>Withdraws their results and attempts. That uses up neither their retries nor their releases.</summary>
    internal static void RunAgain(
        CampaignLedger ledger, CampaignRecord campaign, int[] readers, int producer, ApplyResult applied)
    {
        foreach (int reader in readers)
        {
            string why = MissingInputs.IsMissing(campaign, reader, producer)
                ? $"'{campaign.Graph.Activities[producer].Name}' was missing, and has now completed"
                : Explain(campaign, producer);
            Withdraw(ledger, campaign, reader, why, applied);
        }

        // One may wait for another, or be skipped with it.
        foreach (int reader in readers.Where(one => campaign.Activities[one].State == ActivityState.Created))
        {
            ledger.AwaitParents(campaign, reader, applied);
        }
    }

    /// <summary>
    /// Marks the readers of a producer that has just completed, if they have no result now and their last one was made
    /// from other content. That result was lost, but others may have been made from it.
    /// </summary>
    internal static void MarkWithoutResult(
        CampaignLedger ledger, CampaignRecord campaign, int producer, ApplyResult applied)
    {
        if (ledger.Protocol < ProtocolVersion.UnreplacedResults
            || campaign.Activities[producer].Attempt == Attempt.First)
        {
            return;
        }

        foreach (int reader in campaign.Graph.Children(producer).ToArray()
            .Where(one => !HasRead(campaign, one) && HasOtherInput(campaign, one, producer)))
        {
            if (MissingInputs.IsUnsuccessful(campaign.Activities[reader].State))
            {
                applied.Unreplaced.Add(new ActivityId(campaign.Graph.Id, reader));
            }
            else if (campaign.Activities[reader].State == ActivityState.Created)
            {
                campaign.Reuse.Outdated.Add(reader);
            }
        }
    }

    /// <summary>Withdraws the readers of the outdated results that this entry leaves without a replacement.</summary>
    /// <param name="ledger">The ledger.</param>
    /// <param name="applied">The entry's changes so far.</param>
    /// <param name="settle">Decides what becomes of a reader. If it ends, its own readers are withdrawn.</param>
    internal static void WithdrawUnreplaced(
        CampaignLedger ledger, ApplyResult applied, Action<CampaignRecord, int, ApplyResult> settle)
    {
        while (applied.Unreplaced.Count > 0)
        {
            (CampaignId id, int producer) = applied.Unreplaced.Min;
            applied.Unreplaced.Remove(applied.Unreplaced.Min);
            CampaignRecord campaign = ledger.Find(id)!;
            string why = $"'{campaign.Graph.Activities[producer].Name}' became outdated, and was not made again";
            int[] readers =
            [
                .. campaign.Graph.Children(producer).ToArray().Where(one => HasRead(campaign, one)
                    && campaign.ProducersOf(one).Contains(producer)
                    && !MissingInputs.IsMissing(campaign, one, producer)),
            ];
            foreach (int reader in readers)
            {
                // An approval counts only for what was approved.
                campaign.Gates.Remove(reader);
                Withdraw(ledger, campaign, reader, why, applied);
            }

            foreach (int reader in readers.Where(one => campaign.Activities[one].State == ActivityState.Created))
            {
                settle(campaign, reader, applied);
            }
        }
    }

    /// <summary>Says that a single start has read other content than a producer has just made; else empty.</summary>
    internal static string WarnOfSingleStarts(CampaignRecord campaign, int producer)
    {
        foreach (int reader in campaign.Activities[producer].Attempt == Attempt.First
            ? [] : campaign.Graph.Children(producer))
        {
            if (campaign.Starts.IsUsed(reader) && !MissingInputs.IsUnsuccessful(campaign.Activities[reader].State)
                && HasOtherInput(campaign, reader, producer))
            {
                return $"its outputs differ from those that '{campaign.Graph.Activities[reader].Name}' has read, "
                    + "which starts at most once and keeps its result";
            }
        }

        return "";
    }

    /// <summary>Why something that depends on a producer starts again.</summary>
    internal static string Explain(CampaignRecord campaign, int producer) =>
        $"'{campaign.Graph.Activities[producer].Name}' was made again, and its outputs differ";

    private static void Withdraw(
        CampaignLedger ledger, CampaignRecord campaign, int reader, string why, ApplyResult applied)
    {
        if (campaign.Activities[reader].State == ActivityState.Completed)
        {
            ledger.Reopen(campaign, reader, applied);
        }
        else
        {
            ledger.Close(campaign, reader, false, applied);
        }

        if (ledger.Protocol >= ProtocolVersion.UnreplacedResults)
        {
            campaign.Reuse.Outdated.Add(reader);
        }

        campaign.Reuse.MustRun(reader, why);
        ledger.NextAttempt(campaign, reader, new ChangeReason(ErrorCode.None, why), applied);
    }

    // These cannot wait for their turn: meanwhile the earlier version could be approved, and release the new one.
    private static SortedSet<int> UnderReview(CampaignRecord campaign, int[] outdated)
    {
        SortedSet<int> below = Closure(outdated, index => campaign.Graph.Children(index).ToArray()
            .Where(child => HasRead(campaign, child) && campaign.ProducersOf(child).Contains(index)));
        return Closure(
            below.Where(index => campaign.Graph.Children(index).ToArray()
                .Any(child => campaign.Graph.Activities[child].NeedsApproval)),
            index => campaign.ProducersOf(index).Where(below.Contains));
    }

    private static SortedSet<int> Closure(IEnumerable<int> start, Func<int, IEnumerable<int>> next)
    {
        SortedSet<int> found = [.. start];
        Stack<int> open = new(found);
        while (open.TryPop(out int index))
        {
            foreach (int other in next(index).Where(found.Add))
            {
                open.Push(other);
            }
        }

        return found;
    }

    // A hook runs only for its event, approvals have rules of their own, and a single start cannot be taken back.
    private static bool HasRead(CampaignRecord campaign, int reader) =>
        campaign.Graph.Activities[reader] is { Hook: null } and not { NeedsApproval: true, Outputs.Count: 0 }
        && !campaign.Starts.IsUsed(reader)
        && campaign.Activities[reader].State is var state && (state == ActivityState.Completed || state.IsOpen());

    private static bool IsOutdated(CampaignRecord campaign, int reader, int producer) =>
        HasRead(campaign, reader) && HasOtherInput(campaign, reader, producer);

    private static bool HasOtherInput(CampaignRecord campaign, int reader, int producer)
    {
        if (campaign.Reuse.ReplacedInput(reader, producer) is not { } read)
        {
            return false;
        }

        string name = campaign.Graph.Activities[producer].Name;
        OutputManifest made = campaign.Activities[producer].Outputs!;
        return campaign.Graph.Activities[reader].Inputs.Any(input =>
            input.Ref is DataRef.Output output && output.Activity == name
            && Fingerprint.ProducedDigest(read, output.Path) != Fingerprint.ProducedDigest(made, output.Path));
    }
}
