using System.Collections.ObjectModel;
using Google.Protobuf.Collections;
using Swarm.Analysis.Provenance;
using Swarm.Protocol;
using Swarm.Sdk;
using V1 = Swarm.Protocol.V1;

namespace Swarm.Analysis.Client;

/// <summary>Reads provenance, which only a campaign's owner and operators may.</summary>
public static class ProvenanceClient
{
    /// <summary>
    /// Traces outputs back to their raw inputs. The reference is <c>CAMPAIGN/ACTIVITY</c>,
    /// <c>CAMPAIGN/ACTIVITY/path</c>, <c>AGENT://path</c> or a digest; an activity may be given as <c>@INDEX</c>.
    /// </summary>
    /// <exception cref="SwarmException">It names no output, or the user may not read it.</exception>
    public static Task<Lineage> ReadLineageAsync(
        this SwarmClient client, string reference, CancellationToken cancellationToken) =>
        ReadAsync(client, new V1.ProvenanceRequest { Reference = reference }, hidesByKey: true, cancellationToken);

    /// <summary>Reads all activities of a campaign, and the earlier runs whose results they reused.</summary>
    /// <exception cref="SwarmException">There is no such campaign, or the user may not read it.</exception>
    public static Task<Lineage> ReadProvenanceAsync(
        this SwarmClient client, string campaign, CancellationToken cancellationToken) =>
        ReadAsync(client, new V1.ProvenanceRequest { Campaign = campaign }, hidesByKey: true, cancellationToken);

    /// <summary>
    /// The same for comparing metadata, never for showing it: a value stays even if its key, such as <c>pass</c>, may
    /// name a secret.
    /// </summary>
    public static Task<Lineage> ReadForSearchAsync(
        this SwarmClient client, string campaign, CancellationToken cancellationToken) =>
        ReadAsync(client, new V1.ProvenanceRequest { Campaign = campaign }, hidesByKey: false, cancellationToken);

    /// <summary>Reads only the metadata from a campaign's provenance.</summary>
    /// <param name="maxRecords">It stops after so many activities and files; 0 reads the campaign's own values.</param>
    /// <exception cref="SwarmException">There is no such campaign, or the user may not read it.</exception>
    public static async Task<CampaignMetadata> ReadMetadataAsync(
        this SwarmClient client, string campaign, int maxRecords, CancellationToken cancellationToken)
    {
        V1.ProvenanceCampaign? own = null;
        Dictionary<int, CampaignMetadata.OfActivity> activities = [];
        (V1.ProvenanceRun? run, List<CampaignMetadata.OfFile> files, int records) = (null, [], 0);
        await foreach (V1.ProvenanceRecord record in client
            .StreamAsync(
                (control, asked, options) => control.ReadProvenance(asked, options),
                new V1.ProvenanceRequest { Campaign = campaign },
                cancellationToken)
            .SelectMany(page => page.Records))
        {
            own ??= record.Campaign;
            if (record.Run is { } next)
            {
                // The runs of other campaigns, whose results were reused, come last.
                if (records >= maxRecords || next.Id.Campaign != own?.Id)
                {
                    break;
                }

                (run, files) = (next, []);
            }
            else if ((record.Input ?? record.Output) is { Metadata.Count: > 0 } file)
            {
                files.Add(new(file.Path, record.Input is not null, Decode(file.Metadata)));
            }

            records += (record.Run ?? (object?)record.Input ?? record.Output) is null ? 0 : 1;
            if (run is not null && run.Metadata.Count + files.Count > 0 && !activities.ContainsKey(run.Id.Index))
            {
                activities[run.Id.Index] = new(Decode(run.Metadata), files);
            }
        }

        return own is null ? CampaignMetadata.None : new(Decode(own.Metadata), activities, (run?.Id.Index ?? -1) + 1);
    }

    private static async Task<Lineage> ReadAsync(
        SwarmClient client, V1.ProvenanceRequest request, bool hidesByKey, CancellationToken cancellationToken)
    {
        (List<LineageCampaign> campaigns, List<LineageRun> runs, List<string> warnings) = ([], [], []);
        (List<LineageFile> targets, List<LineageFile> inputs, List<LineageFile> outputs) = ([], [], []);
        List<RunId> after = [];
        await foreach (V1.ProvenanceRecord record in client
            .StreamAsync(
                (control, asked, options) => control.ReadProvenance(asked, options), request, cancellationToken)
            .SelectMany(page => page.Records))
        {
            if (hidesByKey)
            {
                HideByKey(record);
            }

            switch (record)
            {
                case { Campaign: { } campaign }:
                    campaigns.Add(Decode(campaign));
                    break;
                case { Run: { } run }:
                    runs.Add(Decode(run) with { Inputs = inputs = [], Outputs = outputs = [], After = after = [] });
                    break;
                case { HasAfter: true }:
                    after.Add(runs[^1].Id with { Index = record.After });
                    break;
                case { HasWarning: true }:
                    warnings.Add(record.Warning);
                    break;
                case { Input: { } input }:
                    inputs.Add(Decode(input));
                    break;
                case { Output: { } output }:
                    outputs.Add(Decode(output));
                    break;
                case { Target: { } target }:
                    targets.Add(Decode(target));
                    break;
            }
        }

        return new Lineage(campaigns, runs) { Targets = targets, Warnings = warnings };
    }

    private static void HideByKey(V1.ProvenanceRecord record)
    {
        MapField<string, string>? metadata = record.Campaign?.Metadata ?? record.Run?.Metadata
            ?? (record.Input ?? record.Output ?? record.Target)?.Metadata;
        foreach ((string key, string value) in metadata?.ToArray() ?? [])
        {
            metadata![key] = ExportRedactor.Metadata(key, value);
        }
    }

    private static LineageCampaign Decode(V1.ProvenanceCampaign wire) =>
        new(wire.Id, wire.Name, wire.Owner, (ActivityState)wire.State, wire.SubmittedMicros, wire.EndedMicros)
        {
            ResumedFrom = wire.ResumedFrom,
            Metadata = Decode(wire.Metadata),
        };

    private static LineageRun Decode(V1.ProvenanceRun wire) =>
        new(Decode(wire.Id)!.Value, wire.Name, wire.Plugin, (ActivityState)wire.State)
        {
            Kind = wire.Kind,
            Attempt = wire.Attempt,
            Agent = wire.Agent,
            StartedMicros = wire.StartedMicros,
            EndedMicros = wire.EndedMicros,
            Arguments = [.. wire.Arguments],
            Options = [.. wire.Options],
            Variables = [.. wire.Variables],
            Environment = wire.Environment,
            Metadata = Decode(wire.Metadata),
            Usage = wire.Usage is { } used
                ? new ProgramUsage(used.CpuMicros, used.PeakMemoryBytes, used.ReadBytes, used.WrittenBytes)
                : ProgramUsage.None,
            IsReused = wire.Reused,
            ReusedFrom = Decode(wire.ReusedFrom),
        };

    private static LineageFile Decode(V1.ProvenanceFile wire) => new(
        wire.Path,
        wire.Digest is null ? null : ModelCodec.Decode(wire.Digest),
        wire.HasSizeBytes ? wire.SizeBytes : null,
        Decode(wire.Producer))
    {
        IsBundled = wire.Bundled,
        ReadAs = wire.ReadAs,
        Metadata = Decode(wire.Metadata),
    };

    private static RunId? Decode(V1.RunId? wire) => wire is null ? null : new RunId(wire.Campaign, wire.Index);

    private static IReadOnlyDictionary<string, string> Decode(MapField<string, string> wire) => wire.Count == 0
        ? ReadOnlyDictionary<string, string>.Empty : new SortedDictionary<string, string>(wire, StringComparer.Ordinal);
}
