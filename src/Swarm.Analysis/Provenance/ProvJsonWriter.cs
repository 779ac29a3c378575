using System.Globalization;
using System.Text.Json;

namespace Swarm.Analysis.Provenance;

/// <summary>Writes a lineage as W3C PROV-JSON. docs/reference/analysis.md has the mapping.</summary>
public sealed class ProvJsonWriter
{
    private static readonly (string Prefix, string Uri)[] s_prefixes =
    [
        ("swarm", "urn:swarm:term:"), ("meta", "urn:swarm:metadata:"), ("campaign", "urn:swarm:campaign:"),
        ("run", "urn:swarm:run:"), ("output", "urn:swarm:output:"), ("input", "urn:swarm:input:"),
        ("agent", "urn:swarm:agent:"), ("user", "urn:swarm:user:"),
    ];

    private readonly Lineage _lineage;
    private readonly Utf8JsonWriter _json;
    private readonly FileTable _files;
    private int _relations;

    private ProvJsonWriter(Lineage lineage, Utf8JsonWriter json)
    {
        (_lineage, _json) = (lineage, json);
        _files = new FileTable(lineage, file => file.Producer is { } id
            ? $"output:{LocalName(id)}/{ExportJson.Escape(file.Path)}" : $"input:{Uri.EscapeDataString(file.Path)}");
    }

    private IEnumerable<LineageRun> Runs => _lineage.Runs;

    private IEnumerable<LineageCampaign> Owned => _lineage.Campaigns.Where(campaign => campaign.Owner.Length > 0);

    public static void Write(Lineage lineage, Stream stream)
    {
        using Utf8JsonWriter json = ExportJson.Open(stream);
        new ProvJsonWriter(lineage, json).Write();
    }

    private static string AgentOf(LineageRun run) => $"agent:{Uri.EscapeDataString(run.Agent)}";

    private static string UserOf(LineageCampaign campaign) => $"user:{Uri.EscapeDataString(campaign.Owner)}";

    private string LocalName(RunId id) => $"{id.Campaign}/{Uri.EscapeDataString(_lineage[id].Name)}";

    private string NameOf(RunId id) => $"run:{LocalName(id)}";

    private void Write()
    {
        _json.WriteStartObject();
        _json.WriteStartObject("prefix");
        Array.ForEach(s_prefixes, prefix => _json.WriteString(prefix.Prefix, prefix.Uri));
        _json.WriteEndObject();
        _json.WriteStartObject("entity");
        WriteEach(_files.All, file => _files[file], WriteFile);
        _json.WriteEndObject();
        _json.WriteStartObject("activity");
        WriteEach(_lineage.Campaigns, campaign => $"campaign:{campaign.Id}", WriteCampaign);
        WriteEach(Runs, run => NameOf(run.Id), WriteRun);
        _json.WriteEndObject();
        _json.WriteStartObject("agent");
        WriteEach(Owned.DistinctBy(UserOf), UserOf, campaign => WriteLabel(campaign.Owner, "prov:Person"));
        WriteEach(
            Runs.Where(run => run.Agent.Length > 0).DistinctBy(run => run.Agent),
            AgentOf,
            run => WriteLabel(run.Agent, "prov:SoftwareAgent"));
        _json.WriteEndObject();
        WriteRelations();
        _json.WriteEndObject();
    }

    private void WriteRelations()
    {
        WriteRelation("used", "activity", "entity", Runs.SelectMany(
            run => run.Inputs.DistinctBy(file => file.Key), (run, file) => (NameOf(run.Id), _files[file])));
        WriteRelation("wasGeneratedBy", "entity", "activity", _files.All.Where(file => file.Producer is not null)
            .Select(file => (_files[file], NameOf(file.Producer!.Value))));
        WriteRelation("wasDerivedFrom", "generatedEntity", "usedEntity",
            from run in Runs
            from file in run.Outputs
            let origin = _files.OriginOf(run, file)
            where origin is not null
            select (_files[file], origin));
        WriteRelation("wasInformedBy", "informed", "informant",
            from run in Runs
            from other in run.ReusedFrom is { } origin ? run.After.Append(origin) : run.After
            where _lineage.Contains(other)
            select (NameOf(run.Id), NameOf(other)));
        WriteRelation("wasStartedBy", "activity", "starter", Runs.Where(run => run.StartedMicros > 0)
            .Select(run => (NameOf(run.Id), $"campaign:{run.Id.Campaign}")));
        WriteRelation("wasAssociatedWith", "activity", "agent", Runs.Where(run => run.Agent.Length > 0)
            .Select(run => (NameOf(run.Id), AgentOf(run)))
            .Concat(Owned.Select(campaign => ($"campaign:{campaign.Id}", UserOf(campaign)))));
    }

    private void WriteFile(LineageFile file)
    {
        WriteLabel(file.Path,
            file.Producer is not null ? "swarm:Output" : file.IsBundled ? "swarm:BundledFile" : "swarm:OutsideInput");
        _json.WriteOptional("swarm:sha256", file.Digest?.ToString());
        WriteNumber("swarm:sizeBytes", file.SizeBytes);
        WriteMetadata(file.Metadata);
    }

    private void WriteCampaign(LineageCampaign campaign)
    {
        WriteLabel(campaign.Name, "swarm:Campaign");
        _json.WriteOptional("prov:startTime", ExportJson.Time(campaign.SubmittedMicros));
        _json.WriteOptional("prov:endTime", ExportJson.Time(campaign.EndedMicros));
        _json.WriteString("swarm:state", campaign.State.ToString());
        _json.WriteOptional("swarm:resumedFrom", campaign.ResumedFrom);
        WriteMetadata(campaign.Metadata);
    }

    private void WriteRun(LineageRun run)
    {
        WriteLabel(run.Name, run.IsReused ? "swarm:Reuse" : "swarm:Run");
        _json.WriteOptional("prov:startTime", ExportJson.Time(run.StartedMicros));
        _json.WriteOptional("prov:endTime", ExportJson.Time(run.EndedMicros));
        _json.WriteString("swarm:campaign", run.Id.Campaign);
        _json.WriteString("swarm:state", run.State.ToString());
        _json.WriteString("swarm:plugin", run.Plugin);
        _json.WriteOptional("swarm:command", run.CommandLine);
        _json.WriteOptional("swarm:options", Sdk.ShellWords.Join(run.Options));
        _json.WriteOptional("swarm:environment", run.Environment);
        _json.WriteOptional("swarm:variables", string.Join(' ', run.Variables));
        WriteNumber("swarm:attempt", run.Attempt);
        WriteNumber("swarm:cpuMicros", run.Usage.CpuMicros > 0 ? run.Usage.CpuMicros : null);
        WriteNumber("swarm:peakMemoryBytes", run.Usage.PeakMemoryBytes > 0 ? run.Usage.PeakMemoryBytes : null);
        WriteMetadata(run.Metadata);
    }

    private void WriteRelation(string name, string subject, string other, IEnumerable<(string, string)> pairs)
    {
        _json.WriteStartObject(name);
        WriteEach(pairs, _ => $"_:r{++_relations}", pair =>
        {
            _json.WriteString($"prov:{subject}", pair.Item1);
            _json.WriteString($"prov:{other}", pair.Item2);
        });
        _json.WriteEndObject();
    }

    private void WriteEach<T>(IEnumerable<T> records, Func<T, string> nameOf, Action<T> write)
    {
        foreach (T record in records)
        {
            _json.WriteStartObject(nameOf(record));
            write(record);
            _json.EndRecord();
        }
    }

    private void WriteLabel(string label, string type)
    {
        _json.WriteString("prov:label", label);
        WriteTyped("prov:type", type, "prov:QUALIFIED_NAME");
    }

    private void WriteNumber(string name, long? value)
    {
        if (value is { } number)
        {
            WriteTyped(name, number.ToString(CultureInfo.InvariantCulture), "xsd:long");
        }
    }

    private void WriteTyped(string name, string value, string type)
    {
        _json.WriteStartObject(name);
        _json.WriteString("$", value);
        _json.WriteString("type", type);
        _json.WriteEndObject();
    }

    private void WriteMetadata(IReadOnlyDictionary<string, string> metadata)
    {
        foreach ((string key, string value) in metadata)
        {
            _json.WriteString($"meta:{key}", value);
        }
    }
}
