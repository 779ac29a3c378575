using Google.Protobuf.Collections;
using Swarm.Core.Messages;
using Swarm.Core.Queries;
using Swarm.Protocol;
using V1 = Swarm.Protocol.V1;

namespace Swarm.Agent.Control.History;

/// <summary>
/// Encodes campaigns, runs and files as the records of <c>provenance.proto</c>, without their secrets.
/// </summary>
internal static class ProvenanceEncoder
{
    private const int MaxListLength = 65_536;

    internal static V1.ProvenanceCampaign Campaign(CampaignQueries campaign)
    {
        V1.ProvenanceCampaign wire = new()
        {
            Id = campaign.Graph.Id.Text,
            Name = campaign.Graph.Name,
            Owner = campaign.Owner.Name,
            State = (V1.ActivityState)campaign.State,
            SubmittedMicros = campaign.AcceptedMicros,
            EndedMicros = campaign.EndedMicros,
            ResumedFrom = campaign.Graph.Settings.ResumeFrom?.Text ?? "",
        };
        Add(campaign.Graph.Settings.Metadata, wire.Metadata);
        return wire;
    }

    /// <summary>Encodes a run; its last change has the measurements.</summary>
    internal static V1.ProvenanceRun Run(RunSnapshot run, CampaignChange? last)
    {
        ActivitySpec spec = run.Spec;
        ActivityKinds kinds = ActivityKinds.Of(run.Graph);
        V1.ProvenanceRun wire = new()
        {
            Id = Id(run.Id),
            Name = spec.Name,
            Plugin = spec.Plugin,
            Kind = kinds.All[kinds.IndexOf(run.Index)].Name,
            State = (V1.ActivityState)run.Activity.State,
            Attempt = run.Activity.Attempt.Number,
            Agent = run.Activity.Agent?.Text ?? "",
            Arguments = { Cut(ExportRedactor.Arguments(spec.Arguments, spec.Environment.Values)) },
            Options = { Cut(ExportRedactor.OptionsOf(spec)) },
            Variables = { Cut(spec.Environment.Keys.Order(StringComparer.Ordinal)) },
            Reused = run.Activity.IsReused,
            ReusedFrom = run.Origin is { } origin ? Id(origin) : null,
        };
        if (last is { State: ActivityState.Completed or ActivityState.Failed } && last.State == run.Activity.State)
        {
            RunFigures figures = last.Figures ?? RunFigures.None;
            wire.Reused |= figures.IsReused;
            wire.Environment = figures.Environment;
            wire.EndedMicros = last.BrokerMicros;
            wire.StartedMicros = RunFigures.StartOf(
                Math.Clamp(last.BrokerMicros - figures.KeepMicros - figures.RunMicros, 0, last.BrokerMicros),
                run.RunningMicros);
            wire.Usage = new V1.ProgramUsage
            {
                CpuMicros = figures.Usage.CpuMicros,
                PeakMemoryBytes = figures.Usage.PeakMemoryBytes,
                ReadBytes = figures.Usage.ReadBytes,
                WrittenBytes = figures.Usage.WrittenBytes,
            };
        }

        Add(spec.Metadata, wire.Metadata);
        return wire;
    }

    /// <summary>Encodes an output of an activity.</summary>
    internal static V1.ProvenanceFile Output(CampaignGraph graph, int producer, OutputFile file)
    {
        V1.ProvenanceFile wire = new()
        {
            Path = file.Path,
            Digest = ModelCodec.Encode(file.Digest),
            SizeBytes = file.SizeBytes,
            Producer = Id(new ActivityId(graph.Id, producer)),
        };
        foreach (FileMetadata one in graph.Activities[producer].OutputMetadata
            .Where(one => RefPath.IsWithin(file.Path, one.Path)).OrderBy(one => one.Path.Length))
        {
            Add(one.Values, wire.Metadata);
        }

        return wire;
    }

    /// <summary>Encodes a raw input, with the metadata of its folders and then its own.</summary>
    internal static V1.ProvenanceFile Raw(string reference, Digest? digest, ILookup<string, FileMetadata> metadata)
    {
        V1.ProvenanceFile wire = new()
        {
            Path = ExportRedactor.Reference(reference),
            Digest = digest is { } known ? ModelCodec.Encode(known) : null,
        };
        foreach (FileMetadata one in RefPath.WithFolders(reference).Reverse().SelectMany(path => metadata[path]))
        {
            Add(one.Values, wire.Metadata);
        }

        return wire;
    }

    private static V1.RunId Id(ActivityId id) => new() { Campaign = id.Campaign.Text, Index = id.Index };

    private static void Add(IReadOnlyDictionary<string, string> values, MapField<string, string> wire)
    {
        // An agent that predates metadata may have accepted any key.
        foreach ((string key, string value) in values.Where(pair => MetadataLimits.IsKey(pair.Key)))
        {
            wire[key] = ExportRedactor.MetadataValue(value);
        }
    }

    private static IEnumerable<string> Cut(IEnumerable<string> texts)
    {
        int room = MaxListLength;
        foreach (string text in texts)
        {
            if (text.Length >= room)
            {
                yield return $"{text.AsSpan(0, room)}…";
                yield break;
            }

            room -= text.Length + 1;
            yield return text;
        }
    }
}
