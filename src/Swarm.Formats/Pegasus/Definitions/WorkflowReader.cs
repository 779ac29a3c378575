using Swarm.Formats.Yaml;
using Swarm.Model;

namespace Swarm.Formats.Pegasus.Definitions;

/// <summary>
/// Reads a workflow file. It accepts what the parser of Pegasus accepts, which is more than its schema.
/// </summary>
internal sealed class WorkflowReader(SourceFile file)
{
    private static readonly string[] s_catalogKeys = ["replicaCatalog", "transformationCatalog", "siteCatalog"];

    private readonly List<Job> _jobs = [];
    private int _items;

    /// <summary>A logical file name as a plain relative path; null if it is none.</summary>
    internal static string? Normalize(string lfn)
    {
        if (lfn.Length is > 0 and <= 255 && lfn[0] != '.' && !lfn.AsSpan().ContainsAnyExceptInRange(' ', '~')
            && !lfn.Contains('/'))
        {
            return lfn;
        }

        try
        {
            return !lfn.StartsWith('/') && RefPath.Normalize(lfn, lfn) is { Length: > 0 } path ? path : null;
        }
        catch (FormatException)
        {
            return null;
        }
    }

    /// <summary>The workflow; null if the file is none.</summary>
    internal Workflow? Read(Variables variables, CancellationToken cancellationToken)
    {
        YamlReader reader = new(file, variables, cancellationToken) { Streamed = ("jobs", ReadJob) };
        if (reader.Read() is not { } root)
        {
            return null;
        }

        if (!root.Has("pegasus") || (!root.Has("jobs") && CatalogReader.IsCatalog(root)))
        {
            file.Diagnostics.Error(
                root.At,
                root.Has("pegasus") ? "this is a catalog, not a workflow" : "there is no key 'pegasus'",
                "name a Pegasus 5 workflow, which has the keys pegasus, name and jobs");
            return null;
        }

        CatalogReader.CheckVersion(root);
        root.Ignore("version", "campaigns have no version");
        foreach (YamlValue aliased in root.Items("jobs"))
        {
            ReadJob(aliased);
        }

        if (_items == 0)
        {
            file.Diagnostics.Error(root.PositionOf("jobs"), "the workflow has no jobs", "list them under 'jobs'");
        }

        Catalog catalog = new();
        foreach (YamlSection inline in s_catalogKeys.Select(root.Section).OfType<YamlSection>())
        {
            new CatalogReader(catalog).Read(inline);
        }

        Workflow workflow = new(
            root.RequiredText("name") ?? "workflow", root.At, _jobs, ReadDependencies(root), catalog,
            Annotations.Read(root));
        root.ReportUnread();
        return workflow;
    }

    private static List<(string Parent, string Child, int Line)> ReadDependencies(YamlSection root)
    {
        List<(string, string, int)> edges = [];
        foreach (YamlSection entry in root.Sections("jobDependencies"))
        {
            string? parent = entry.RequiredText("id");
            foreach (YamlValue item in entry.Items("children"))
            {
                if (entry.TextOf("children", item) is { } child && parent is not null)
                {
                    edges.Add((parent, child, item.Line));
                }
            }

            entry.ReportUnread();
        }

        return edges;
    }

    private void ReadJob(YamlValue item)
    {
        if (++_items > CampaignGraph.MaxActivities)
        {
            throw new InvalidDataException($"has more than {CampaignGraph.MaxActivities} jobs");
        }

        if (YamlSection.Of(item, "jobs", file) is not { } entry)
        {
            return;
        }

        string type = entry.Text("type") ?? "job";
        if (type is not ("job" or "pegasusWorkflow"))
        {
            file.Diagnostics.Error(
                entry.PositionOf("type"),
                type == "condorWorkflow"
                    ? "DAGMan sub-workflows are not supported" : $"'type' is {Diagnostics.Quote(type)}",
                "write job or pegasusWorkflow");
        }

        Dictionary<string, FileUse> uses = [];
        foreach (YamlSection use in entry.Sections("uses"))
        {
            ReadUse(use, uses);
        }

        string? id = entry.RequiredText("id");
        Job job = new(id ?? "", entry.At)
        {
            Program = type == "job" ? TransformationName.Read(entry) : null,
            WorkflowFile = type == "pegasusWorkflow" ? ReadWorkflowFile(entry, uses) : null,
            Arguments = entry.Texts("arguments"),
            Stdin = ReadStream(entry, "stdin", LinkType.Input, uses),
            Stdout = ReadStream(entry, "stdout", LinkType.Output, uses),
            Stderr = ReadStream(entry, "stderr", LinkType.Output, uses),

            // The Python API writes them in a different order each time, which must not matter to --resume.
            Uses = [.. uses.Values.OrderBy(use => use.Lfn, StringComparer.Ordinal)],
            Annotations = ReadAnnotations(entry),
        };
        entry.ReportUnread();

        // An invalid job stays, so that its dependencies and files cause no further errors.
        if (id is not null)
        {
            _jobs.Add(job);
        }
    }

    // The file is an input, also if 'uses' does not list it. It may then be a path instead of a logical name.
    private static string? ReadWorkflowFile(YamlSection job, Dictionary<string, FileUse> uses)
    {
        string? name = job.RequiredText("file");
        if (name is null || Normalize(name) is not { } lfn)
        {
            return name;
        }

        FileUse use = uses.GetValueOrDefault(lfn)
            ?? new FileUse(lfn, LinkType.Input, job.PositionOf("file").Line) { IsOptional = true };
        uses[lfn] = use with { IsForPlanning = true };
        return lfn;
    }

    private Annotations ReadAnnotations(YamlSection job)
    {
        Annotations annotations = Annotations.Read(job);
        return job.Text("nodeLabel") is not { } label ? annotations : annotations.Over(Annotations.None with
        {
            Metadata = new Dictionary<string, string>
            {
                ["nodeLabel"] = MetadataReader.Fit(label, job.At, file.Diagnostics),
            },
        });
    }

    private string? ReadLfn(YamlSection owner, string key, string? text)
    {
        string? lfn = text is null ? null : Normalize(text);
        if (text is not null && lfn is null)
        {
            file.Diagnostics.Error(
                owner.PositionOf(key), $"the logical file name {Diagnostics.Quote(text)} is not a relative path",
                "write a path below the job's directory, and put its location in the replica catalog");
        }

        return lfn;
    }

    private string? ReadStream(YamlSection job, string key, LinkType link, Dictionary<string, FileUse> uses)
    {
        string? lfn = ReadLfn(job, key, job.Text(key));
        if (lfn is not null && !uses.TryAdd(lfn, new FileUse(lfn, link, job.PositionOf(key).Line))
            && uses[lfn].Link != link)
        {
            file.Diagnostics.Error(
                job.PositionOf(key), $"the {key} file {Diagnostics.Quote(lfn)} has another type in 'uses'",
                $"give it the type {(link == LinkType.Input ? "input" : "output")}");
        }

        return lfn;
    }

    private void ReadUse(YamlSection entry, Dictionary<string, FileUse> uses)
    {
        string? type = entry.RequiredText("type");
        LinkType? link = type?.ToLowerInvariant() switch
        {
            "input" => LinkType.Input,
            "output" => LinkType.Output,
            "inout" => LinkType.InOut,
            "checkpoint" => LinkType.Checkpoint,
            _ => null,
        };
        if (type is not null && link is null)
        {
            file.Diagnostics.Error(
                entry.PositionOf("type"), $"'type' is {Diagnostics.Quote(type)}",
                "write input, output, inout or checkpoint");
        }

        string? lfn = ReadLfn(entry, "lfn", entry.RequiredText("lfn"));
        FileUse use = new(lfn ?? "", link ?? LinkType.Input, entry.At.Line)
        {
            IsStagedOut = entry.Flag("stageOut") ?? true,
            IsRegistered = entry.Flag("registerReplica") ?? true,
            IsOptional = entry.Flag("optional") == true || link == LinkType.Checkpoint,
            IsForPlanning = entry.Flag("forPlanning") == true,
            Metadata = MetadataReader.Read(entry),
        };
        ReportIgnored(entry);
        if (lfn is not null && link is not null && !uses.TryAdd(lfn, use) && uses[lfn].Link != link)
        {
            file.Diagnostics.Error(
                entry.At, $"the job uses {Diagnostics.Quote(lfn)} with two types", "list it once, with the type inout");
        }
    }

    private static void ReportIgnored(YamlSection entry)
    {
        entry.Ignore("size", "sizes are measured");
        entry.Ignore("bypass", "agents always fetch files directly");
        entry.ReportUnread();
    }
}
