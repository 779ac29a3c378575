using System.Globalization;
using System.Text.Json;

namespace Swarm.Analysis.Provenance;

/// <summary>
/// Writes a campaign's lineage as the metadata file of an RO-Crate 1.1, in the terms of the Process Run Crate profile.
/// The crate describes the files by size and digest, and does not contain them.
/// </summary>
public sealed class RoCrateWriter
{
    /// <summary>The name that the file must have in the crate's folder.</summary>
    public const string FileName = "ro-crate-metadata.json";

    private const string Profile = "https://w3id.org/ro/wfrun/process/0.5";
    private const string Engine = "#swarm";

    private readonly Lineage _lineage;
    private readonly Utf8JsonWriter _json;
    private readonly FileTable _files;

    // The name-value pairs of the entity being written, which follow it as entities of their own.
    private readonly List<(string Id, string Name, string Value)> _properties = [];
    private int _propertyCount;

    private RoCrateWriter(Lineage lineage, Utf8JsonWriter json)
    {
        (_lineage, _json) = (lineage, json);
        _files = new FileTable(lineage, file => file.Producer is { } id
            ? $"#output/{LocalName(id)}/{ExportJson.Escape(file.Path)}" : $"#input/{Uri.EscapeDataString(file.Path)}");
    }

    /// <summary>Writes the crate, dated at a time.</summary>
    public static void Write(Lineage lineage, DateTimeOffset published, Stream stream)
    {
        using Utf8JsonWriter json = ExportJson.Open(stream);
        json.WriteStartObject();
        json.WriteStartArray("@context");
        json.WriteStringValue("https://w3id.org/ro/crate/1.1/context");
        json.WriteStringValue("https://w3id.org/ro/terms/workflow-run/context");
        json.WriteEndArray();
        json.WriteStartArray("@graph");
        new RoCrateWriter(lineage, json).WriteGraph(published);
        json.WriteEndArray();
        json.WriteEndObject();
    }

    private static string Text(long number) => number.ToString(CultureInfo.InvariantCulture);

    private static string ToolOf(LineageRun run) =>
        $"#tool/{Uri.EscapeDataString(run.Plugin)}/{Uri.EscapeDataString(run.Kind)}";

    private static string HostOf(LineageRun run) => $"#agent/{Uri.EscapeDataString(run.Agent)}";

    private static string UserOf(LineageCampaign campaign) => $"#user/{Uri.EscapeDataString(campaign.Owner)}";

    private string LocalName(RunId id) => $"{id.Campaign}/{Uri.EscapeDataString(_lineage[id].Name)}";

    private string NameOf(RunId id) => $"#run/{LocalName(id)}";

    private void WriteGraph(DateTimeOffset published)
    {
        Entity(FileName, "CreativeWork", null, () =>
        {
            Link("conformsTo", "https://w3id.org/ro/crate/1.1");
            Link("about", "./");
        });
        WriteRoot(_lineage.Campaigns[0], published);
        Entity(Profile, "CreativeWork", "Process Run Crate", () => _json.WriteString("version", "0.5"));
        Entity(Engine, "SoftwareApplication", "Swarm", () => _json.WriteOptional(
            "softwareVersion", typeof(RoCrateWriter).Assembly.GetName().Version?.ToString(3)));
        ILookup<string, LineageRun> runs = _lineage.Runs.ToLookup(run => run.Id.Campaign);
        foreach (LineageCampaign campaign in _lineage.Campaigns)
        {
            WriteCampaign(campaign, runs[campaign.Id]);
        }

        foreach (LineageCampaign campaign in _lineage.Campaigns.Where(one => one.Owner.Length > 0).DistinctBy(UserOf))
        {
            Entity(UserOf(campaign), "Person", campaign.Owner, () => { });
        }

        foreach (LineageRun run in _lineage.Runs.DistinctBy(ToolOf))
        {
            Entity(
                ToolOf(run), "SoftwareApplication", run.Kind, () => _json.WriteString("runtimePlatform", run.Plugin));
        }

        foreach (LineageRun run in _lineage.Runs.Where(run => run.Agent.Length > 0).DistinctBy(run => run.Agent))
        {
            Entity(HostOf(run), "Place", run.Agent, () => { });
        }

        foreach (LineageFile file in _files.All)
        {
            WriteFile(file);
        }
    }

    private void WriteRoot(LineageCampaign campaign, DateTimeOffset published) =>
        Entity("./", "Dataset", campaign.Name, () =>
        {
            _json.WriteString(
                "description",
                campaign.Metadata.GetValueOrDefault("description", $"The provenance of the campaign {campaign.Id}"));
            _json.WriteString("identifier", campaign.Id);
            _json.WriteString(
                "datePublished", published.ToString("yyyy-MM-dd'T'HH:mm:ssK", CultureInfo.InvariantCulture));
            _json.WriteString("license", campaign.Metadata.GetValueOrDefault("license", "Not specified"));
            Link("conformsTo", Profile);
            Links(
                "mentions",
                _lineage.Campaigns.Select(one => $"#campaign/{one.Id}")
                    .Concat(_lineage.Runs.Select(run => NameOf(run.Id))));
            Properties("additionalProperty", campaign.Metadata);
        });

    private void WriteCampaign(LineageCampaign campaign, IEnumerable<LineageRun> runs)
    {
        string? user = campaign.Owner.Length > 0 ? UserOf(campaign) : null;
        Entity($"#campaign/{campaign.Id}", "OrganizeAction", campaign.Name, () =>
        {
            _json.WriteString("identifier", campaign.Id);
            WriteProgress(campaign.State, campaign.SubmittedMicros, campaign.EndedMicros);
            Link("instrument", Engine);
            Link("agent", user);
            Links("result", runs.Select(run => NameOf(run.Id)));
            Properties("additionalProperty", campaign.Metadata);
        });
        foreach (LineageRun run in runs)
        {
            Entity(NameOf(run.Id), "CreateAction", run.Name, () =>
            {
                Link("agent", user);
                WriteRun(run);
            });
        }
    }

    private void WriteRun(LineageRun run)
    {
        _json.WriteOptional(
            "description",
            run.ReusedFrom is { } origin ? $"Reused the result of {_lineage.ReferenceOf(origin)}" : run.CommandLine);
        WriteProgress(run.State, run.StartedMicros, run.EndedMicros);
        Link("instrument", ToolOf(run));
        Link("location", run.Agent.Length > 0 ? HostOf(run) : null);
        Links(
            "object",
            run.Inputs.Select(file => _files[file])
                .Concat(run.Outputs.Select(file => _files.OriginOf(run, file)).OfType<string>()).Distinct());
        Links("result", run.Outputs.Select(file => _files[file]));
        Properties("additionalProperty", run.Metadata.Concat(Optional(
            ("swarm:attempt", Text(run.Attempt)),
            ("swarm:reused", run.IsReused ? "true" : ""),
            ("swarm:options", Sdk.ShellWords.Join(run.Options)),
            ("swarm:environment", run.Environment),
            ("swarm:variables", string.Join(' ', run.Variables)))));
        Properties("resourceUsage", Optional(
            ("cpuMicros", run.Usage.CpuMicros > 0 ? Text(run.Usage.CpuMicros) : ""),
            ("peakMemoryBytes", run.Usage.PeakMemoryBytes > 0 ? Text(run.Usage.PeakMemoryBytes) : "")));
    }

    private static IEnumerable<KeyValuePair<string, string>> Optional(params (string Name, string Value)[] pairs) =>
        pairs.Where(pair => pair.Value.Length > 0).Select(pair => KeyValuePair.Create(pair.Name, pair.Value));

    private void WriteFile(LineageFile file) => Entity(_files[file], "File", file.Path, () =>
    {
        _json.WriteString("identifier", _lineage.ReferenceOf(file));
        _json.WriteOptional("contentSize", file.SizeBytes is { } size ? Text(size) : null);
        _json.WriteOptional("sha256", file.Digest?.ToString());
        Properties("additionalProperty", file.Metadata);
    });

    private void WriteProgress(ActivityState state, long startedMicros, long endedMicros)
    {
        string status = state switch
        {
            ActivityState.Completed => "Completed",
            ActivityState.Failed or ActivityState.Canceled => "Failed",
            _ => state.IsOpen() ? "Active" : "Potential",
        };
        Link("actionStatus", $"http://schema.org/{status}ActionStatus");
        _json.WriteOptional("error", status == "Failed" ? state.ToString() : null);
        _json.WriteOptional("startTime", ExportJson.Time(startedMicros));
        _json.WriteOptional("endTime", ExportJson.Time(endedMicros));
    }

    private void Entity(string id, string type, string? name, Action write)
    {
        Begin(id, type, name);
        write();
        _json.EndRecord();
        foreach ((string propertyId, string propertyName, string value) in _properties)
        {
            Begin(propertyId, "PropertyValue", propertyName);
            _json.WriteString("value", value);
            _json.EndRecord();
        }

        _properties.Clear();
    }

    private void Begin(string id, string type, string? name)
    {
        _json.WriteStartObject();
        _json.WriteString("@id", id);
        _json.WriteString("@type", type);
        _json.WriteOptional("name", name);
    }

    private void Properties(string name, IEnumerable<KeyValuePair<string, string>> pairs)
    {
        int first = _properties.Count;
        _properties.AddRange(pairs.Select(pair => ($"#property/{++_propertyCount}", pair.Key, pair.Value)));
        Links(name, _properties.Skip(first).Select(property => property.Id));
    }

    private void Link(string name, string? id)
    {
        if (id is not null)
        {
            _json.WriteStartObject(name);
            _json.WriteString("@id", id);
            _json.WriteEndObject();
        }
    }

    private void Links(string name, IEnumerable<string> ids)
    {
        if (ids.ToArray() is not [_, ..] all)
        {
            return;
        }

        _json.WriteStartArray(name);
        foreach (string id in all)
        {
            _json.WriteStartObject();
            _json.WriteString("@id", id);
            _json.EndRecord();
        }

        _json.WriteEndArray();
    }
}
