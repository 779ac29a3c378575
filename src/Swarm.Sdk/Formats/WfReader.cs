using System.Text.Json;
using Swarm.Sdk.Formats.Documents;

namespace Swarm.Sdk.Formats;

/// <summary>
/// Reads a WfFormat instance of version 1.4 to 1.6. Version 1.4 has its own layout for tasks and files. Version 1.6
/// only adds aggregate metrics to 1.5, which are ignored.
/// </summary>
internal sealed class WfReader(DocumentDiagnostics diagnostics)
{
    /// <summary>The member that holds the document's version.</summary>
    internal const string VersionKey = "schemaVersion";

    /// <exception cref="CampaignInvalidException">The document is invalid; all problems are listed.</exception>
    internal WfInstance Read(DocumentNode root)
    {
        WfTaskTable tasks = new(diagnostics);
        WfInstance? instance = DocumentObject.Of(root, diagnostics) is { } top ? ReadTop(top, tasks) : null;
        diagnostics.ThrowIfInvalid();
        return instance!;
    }

    private WfInstance ReadTop(DocumentObject top, WfTaskTable tasks)
    {
        string? name = top.RequiredText("name");
        string? version = top.RequiredText(VersionKey);
        DocumentObject? system = top.Object("runtimeSystem") ?? top.Object("wms");
        WfInstance instance = new()
        {
            Name = name ?? "",
            Description = top.Text("description"),
            CreatedAt = TimeOf(top, "createdAt"),
            RuntimeSystem = system?.Text("name"),
            RuntimeSystemVersion = system?.Text("version"),
            Tasks = [],
        };
        DocumentObject? workflow = top.RequiredObject("workflow");
        if (version is not (null or "1.4" or "1.5" or "1.6"))
        {
            diagnostics.AddProblem(
                top.Take(VersionKey)!.Location,
                $"the version is '{Printable.Of(version, 20)}'",
                "convert it to 1.4, 1.5 or 1.6, the supported versions");
        }
        else if (workflow is not null)
        {
            instance = version == "1.4" ? ReadV14(workflow, instance, tasks) : ReadV15(workflow, instance, tasks);
        }

        system?.Take("url");
        top.Take("author");
        system?.ReportUnread();
        top.ReportUnread();
        return instance;
    }

    private WfInstance ReadV14(DocumentObject workflow, WfInstance instance, WfTaskTable tasks)
    {
        DocumentObject[] all = [.. workflow.RequiredObjects("tasks")];
        bool isById = IsById(all, instance);
        foreach (DocumentObject one in all)
        {
            if (one.RequiredText("name") is { } name)
            {
                string id = isById ? one.RequiredText("id")! : name;
                WfTask task = new() { Id = id, Name = one.Text("category") ?? name };
                tasks.Add(one, ReadExecution(one, task), alias: one.Text("id"));
                tasks.AddLinks(one, id, onlyKnown: isById);
                ReadFiles(one, id, tasks, isById);
                if (one.Text("type") is { } type && type != "compute")
                {
                    diagnostics.AddNote(
                        one.Take("type")!, $"a task of type '{Printable.Of(type, 20)}' is treated as a compute task");
                }
            }

            one.ReportUnread();
        }

        return ReadRun(workflow, tasks.Complete(instance, workflow.Node));
    }

    // Nextflow's instances give all tasks of a process its name, also in parents and children. There a task is its id,
    // a file is its path and name, and the files give the dependencies.
    private static bool IsById(DocumentObject[] tasks, WfInstance instance)
    {
        int Distinct(string key) => tasks.Select(task => task.Take(key))
            .Where(value => value is { Kind: JsonValueKind.String, Text.Length: > 0 }).DistinctBy(value => value!.Text)
            .Count();

        return Distinct("id") == tasks.Length && (Distinct("name") < tasks.Length || NextflowProcess.Ran(instance));
    }

    private WfInstance ReadV15(DocumentObject workflow, WfInstance instance, WfTaskTable tasks)
    {
        if (workflow.RequiredObject("specification") is { } specification)
        {
            foreach (DocumentObject one in specification.RequiredObjects("tasks"))
            {
                if (one.RequiredText("id") is { } id)
                {
                    tasks.Add(one, new WfTask { Id = id, Name = one.RequiredText("name") ?? id }, alias: null);
                    tasks.AddLinks(one, id);
                    tasks.AddFiles(id, one.Strings("inputFiles"), one.Strings("outputFiles"));
                }

                one.ReportUnread();
            }

            foreach (DocumentObject file in specification.Objects("files"))
            {
                tasks.AddFile(file.Node, file.RequiredText("id"), file.Count("sizeInBytes"), once: true);
                file.ReportUnread();
            }

            specification.Take("metrics");
            specification.ReportUnread();
        }

        DocumentObject? execution = workflow.Object("execution");
        foreach (DocumentObject one in execution?.Objects("tasks") ?? [])
        {
            if (one.RequiredText("id") is { } id)
            {
                tasks.AddExecution(one, id, task => ReadExecution(one, task));
            }

            one.ReportUnread();
        }

        instance = tasks.Complete(instance, workflow.Node);
        workflow.ReportUnread();
        return execution is null ? instance : ReadRun(execution, instance);
    }

    private void ReadFiles(DocumentObject task, string name, WfTaskTable tasks, bool isById)
    {
        List<(DocumentNode At, string Id)> inputs = [];
        List<(DocumentNode At, string Id)> outputs = [];
        foreach (DocumentObject file in task.Objects("files"))
        {
            string? id = file.RequiredText("name");
            string? folder = file.Text("path");
            id = isById && id is not null && folder is { Length: > 0 } ? $"{folder.TrimEnd('/')}/{id}" : id;
            string? link = file.RequiredText("link");
            if (link is not (null or "input" or "output"))
            {
                diagnostics.AddProblem(
                    file.Take("link")!.Location, $"it is '{Printable.Of(link, 20)}'", "use input or output");
            }
            else if (id is not null)
            {
                (link == "input" ? inputs : outputs).Add((file.Node, id));
            }

            tasks.AddFile(file.Node, id, file.Count("sizeInBytes", "size"), once: false);
            file.ReportUnread();
        }

        // Nextflow lists a file once for each channel that emits it, and also when a task passes an input on.
        tasks.AddFiles(
            name, inputs, isById ? outputs.ExceptBy(inputs.Select(input => input.Id), output => output.Id) : outputs);
    }

    private WfTask ReadExecution(DocumentObject one, WfTask task)
    {
        DocumentObject? command = one.Object("command");
        string? machine = one.Text("machine");
        WfTask read = task with
        {
            RuntimeSeconds = one.Number("runtimeInSeconds", "runtime"),
            ExecutedAt = TimeOf(one, "executedAt"),
            Program = command?.Text("program"),
            Arguments = command?.Take("arguments") is { Kind: JsonValueKind.String } script
                ? [script.Text] : [.. command?.Strings("arguments").Select(word => word.Text) ?? []],
            Cores = one.Number("coreCount", "cores"),
            AverageCpuPercent = one.Number("avgCPU"),
            ReadBytes = one.Count("readBytes", "bytesRead"),
            WrittenBytes = one.Count("writtenBytes", "bytesWritten"),
            MemoryBytes = one.Count("memoryInBytes") ?? InBytes(one.Number("memory")),
            EnergyKwh = one.Number("energyInKWh", "energy"),
            AveragePowerWatts = one.Number("avgPowerInW", "avgPower"),
            Priority = one.Number("priority"),
            Machines =
                [.. one.Strings("machines").Select(word => word.Text), .. machine is null ? [] : new[] { machine }],
        };
        one.Take("inputFilesBytes", "outputFilesBytes", "launchDir", "startedAt");
        command?.ReportUnread();
        return read;
    }

    // The older "memory" member is in kilobytes.
    private static long? InBytes(double? kilobytes) =>
        kilobytes is { } count && count < long.MaxValue / 1000 ? (long)(count * 1000) : null;

    private WfInstance ReadRun(DocumentObject run, WfInstance instance)
    {
        List<WfMachine> machines = [];
        foreach (DocumentObject one in run.Objects("machines"))
        {
            DocumentObject? cpu = one.Object("cpu");
            if (one.RequiredText("nodeName") is { } name)
            {
                machines.Add(new WfMachine(
                    name, cpu?.Count("coreCount", "count"), cpu?.Count("speedInMHz", "speed"),
                    one.Count("memoryInBytes"))
                {
                    System = one.Text("system"),
                    Architecture = one.Text("architecture"),
                    Release = one.Text("release"),
                    Vendor = cpu?.Text("vendor"),
                });
            }

            one.Take("memory");
            cpu?.ReportUnread();
            one.ReportUnread();
        }

        instance = instance with
        {
            MakespanSeconds = run.Number("makespanInSeconds", "makespan"),
            ExecutedAt = TimeOf(run, "executedAt"),
            Machines = machines,
        };
        run.Take("repo", "runName", "metrics");
        run.ReportUnread();
        return instance;
    }

    private DateTimeOffset? TimeOf(DocumentObject from, string name)
    {
        if (from.Take(name) is not { } value)
        {
            return null;
        }

        DateTimeOffset? time = value.Kind == JsonValueKind.String ? WfTimes.Read(value.Text) : null;
        if (time is null)
        {
            diagnostics.AddNote(value, "it is not a valid timestamp and is ignored");
        }

        return time;
    }
}
