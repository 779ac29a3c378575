namespace Swarm.Core.State.Ledger;

/// <summary>Tells a webhook why its campaign failed and which file started it, so that its reader can act.</summary>
internal static class WebhookFacts
{
    private const int MaxLength = 500;

    /// <summary>An activity with those variables, if it is a webhook. It has those of its event already.</summary>
    internal static ActivitySpec AddTo(CampaignRecord campaign, ActivitySpec spec)
    {
        if (spec.Plugin != WebhookAddress.Plugin)
        {
            return spec;
        }

        // The state keeps only the message of the campaign's first failure.
        bool reportsRootCause = spec.Hook is not null && campaign.RootCause >= 0
            && spec.Environment.GetValueOrDefault(ActivityHook.EventVariable) == "failure"
            && spec.Environment.GetValueOrDefault(ActivityHook.ActivityVariable)
                == campaign.Graph.Activities[campaign.RootCause].Name;
        string trigger = campaign.Graph.Settings.Metadata.GetValueOrDefault(TriggerInputs.NameKey, "");
        return !reportsRootCause && trigger.Length == 0 ? spec : spec with
        {
            Environment = new Dictionary<string, string>(spec.Environment, StringComparer.Ordinal)
            {
                [WebhookAddress.ErrorVariable] = reportsRootCause
                    ? Printable.Of(campaign.RootCauseMessage.ReplaceLineEndings(" "), MaxLength) : "",
                [WebhookAddress.TriggerVariable] = trigger,
                [WebhookAddress.FileVariable] = trigger.Length == 0 ? "" : FilesOf(campaign.Graph),
            },
        };
    }

    // The metadata names only a single file. Those of a batch are the inputs with a version.
    private static string FilesOf(CampaignGraph graph)
    {
        if (graph.Settings.Metadata.TryGetValue(TriggerInputs.FileKey, out string? only))
        {
            return only;
        }

        DataRef[] files =
        [
            .. graph.Activities.SelectMany(activity => activity.Inputs).Select(input => input.Ref)
                .Where(file => file is DataRef.At { Digest: not null }).Distinct(),
        ];
        return files.Length < 2 ? "" : $"{files[0].BaseName} and {files.Length - 1} more";
    }
}
