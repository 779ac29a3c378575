using Swarm.Sdk.Formats.Documents;

namespace Swarm.Sdk.Formats;

/// <summary>
/// Collects the tasks and files of an instance during parsing, merges their separate sections and checks them for
/// consistency.
/// </summary>
internal sealed class WfTaskTable(DocumentDiagnostics diagnostics)
{
    private readonly OrderedDictionary<string, WfTask> _tasks = new(StringComparer.Ordinal);
    private readonly Dictionary<string, string> _aliases = new(StringComparer.Ordinal);
    private readonly Dictionary<string, SortedSet<string>> _parents = new(StringComparer.Ordinal);
    private readonly List<(DocumentNode At, string Task, string Other, bool IsParent, bool IsOptional)> _links = [];
    private readonly OrderedDictionary<string, long?> _files = new(StringComparer.Ordinal);
    private readonly Dictionary<string, string> _producers = new(StringComparer.Ordinal);
    private readonly HashSet<string> _ran = new(StringComparer.Ordinal);

    /// <summary>Adds a task.</summary>
    /// <param name="at">The task's JSON object.</param>
    /// <param name="task">The task.</param>
    /// <param name="alias">Another name by which links may refer to it, or null.</param>
    internal void Add(DocumentObject at, WfTask task, string? alias)
    {
        if (!_tasks.TryAdd(task.Id, task))
        {
            diagnostics.AddProblem(
                at.Node.Location, $"'{Printable.Of(task.Id, 60)}' is taken by another task", "rename it");
        }
        else if (alias is not null)
        {
            _aliases.TryAdd(alias, task.Id);
        }
    }

    /// <summary>Adds a task's parents and children.</summary>
    /// <param name="at">The task's JSON object.</param>
    /// <param name="task">The task's id.</param>
    /// <param name="onlyKnown">Whether unknown names are skipped instead of rejected.</param>
    internal void AddLinks(DocumentObject at, string task, bool onlyKnown = false)
    {
        _links.AddRange(at.Strings("parents").Select(word => (word.At, task, word.Text, true, onlyKnown)));
        _links.AddRange(at.Strings("children").Select(word => (word.At, task, word.Text, false, onlyKnown)));
    }

    /// <summary>Adds the files a task reads and writes.</summary>
    internal void AddFiles(
        string task,
        IEnumerable<(DocumentNode At, string Id)> inputs,
        IEnumerable<(DocumentNode At, string Id)> outputs)
    {
        List<string> written = [];

        // Nextflow lists a file once for each channel that emits it.
        foreach ((DocumentNode at, string file) in outputs.DistinctBy(output => output.Id))
        {
            if (!_producers.TryAdd(file, task))
            {
                diagnostics.AddProblem(
                    at.Location,
                    $"'{Printable.Of(file, 60)}' is written by '{Printable.Of(_producers[file], 60)}' too",
                    "give each file one task that writes it");
            }

            written.Add(file);
        }

        if (_tasks.TryGetValue(task, out WfTask? known))
        {
            string[] read = [.. inputs.Select(input => input.Id).Distinct(StringComparer.Ordinal)];
            _tasks[task] = known with { Inputs = read, Outputs = written };
        }
    }

    /// <summary>Adds a file and its size.</summary>
    /// <param name="at">The file's JSON value.</param>
    /// <param name="id">The file's id, or null if it is invalid.</param>
    /// <param name="sizeBytes">The size, or null if it is missing or invalid.</param>
    /// <param name="once">Whether a duplicate is an error.</param>
    internal void AddFile(DocumentNode at, string? id, long? sizeBytes, bool once)
    {
        if (id is null)
        {
            return;
        }

        if (sizeBytes is null)
        {
            diagnostics.AddNote(at, "a file without a size is treated as empty");
        }

        if (_files.TryAdd(id, sizeBytes))
        {
            return;
        }

        if (once)
        {
            diagnostics.AddProblem(at.Location, $"'{Printable.Of(id, 60)}' is listed twice", "list it once");
        }
        else if (sizeBytes is not null && _files[id] is { } known && known != sizeBytes)
        {
            diagnostics.AddNote(at, "a file has two sizes; the larger one is used");
            _files[id] = Math.Max(known, sizeBytes.Value);
        }

        _files[id] ??= sizeBytes;
    }

    /// <summary>Adds a task's execution measurements.</summary>
    internal void AddExecution(DocumentObject at, string task, Func<WfTask, WfTask> measure)
    {
        if (!_tasks.TryGetValue(task, out WfTask? known))
        {
            diagnostics.AddProblem(
                at.Node.Location, $"'{Printable.Of(task, 60)}' is not a task in the specification", "add it there");
        }
        else if (!_ran.Add(task))
        {
            diagnostics.AddProblem(
                at.Node.Location, $"'{Printable.Of(task, 60)}' has more than one execution record", "list it once");
        }

        // Parse the record even for an unknown task, to report all of its problems.
        WfTask measured = measure(known ?? new WfTask { Id = task, Name = task });
        if (known is not null)
        {
            _tasks[task] = measured;
        }
    }

    /// <summary>Resolves links and files, and reports inconsistencies.</summary>
    internal WfInstance Complete(WfInstance instance, DocumentNode workflow)
    {
        foreach ((DocumentNode at, string task, string other, bool isParent, bool isOptional) in _links)
        {
            string? known = _tasks.ContainsKey(other) ? other : _aliases.GetValueOrDefault(other);
            if (known is null && isOptional)
            {
                diagnostics.AddNote(
                    workflow, "parents and children name processes, not tasks; the files give the dependencies");
            }
            else if (known is null)
            {
                diagnostics.AddProblem(at.Location, $"there is no task '{Printable.Of(other, 60)}'",
                    "add the task, or remove the reference");
            }
            else
            {
                ParentsOf(isParent ? task : known).Add(isParent ? known : task);
            }
        }

        foreach (WfTask task in _tasks.Values.ToArray())
        {
            CompleteFiles(task, workflow);
            _tasks[task.Id] = _tasks[task.Id] with { Parents = [.. ParentsOf(task.Id)] };
        }

        ReportCycle(workflow);
        return instance with
        {
            Tasks = [.. _tasks.Values],
            Files = [.. _files.Select(file => new WfFile(file.Key, file.Value ?? 0))],
        };
    }

    private void ReportCycle(DocumentNode workflow)
    {
        WfTask[] tasks = [.. _tasks.Values];
        Dictionary<string, int> indexes = tasks.Index().ToDictionary(task => task.Item.Id, task => task.Index);
        AdjacencyList parents =
            AdjacencyList.From([.. tasks.Select(task => task.Parents.Select(id => indexes[id]).ToArray())]);
        if (CriticalPath.FindCycle(parents, parents.Reversed()) is [_, ..] cycle)
        {
            diagnostics.AddProblem(
                workflow.Location,
                "tasks depend on each other in a cycle: "
                    + CriticalPath.DescribeCycle(cycle, task => $"'{Printable.Of(tasks[task].Id, 40)}'"),
                "break it");
        }
    }

    private void CompleteFiles(WfTask task, DocumentNode workflow)
    {
        foreach (string file in task.Inputs.Concat(task.Outputs))
        {
            if (_files.TryAdd(file, 0))
            {
                diagnostics.AddNote(
                    workflow, "tasks name files that are not in the list of files; these are treated as empty");
            }
        }

        foreach (string file in task.Inputs)
        {
            string? producer = _producers.GetValueOrDefault(file);
            if (producer == task.Id)
            {
                diagnostics.AddNote(
                    workflow, "tasks read files that they write themselves; these are not treated as inputs");
                _tasks[task.Id] = _tasks[task.Id] with
                {
                    Inputs = [.. task.Inputs.Where(input => _producers.GetValueOrDefault(input) != task.Id)],
                };
            }
            else if (producer is not null && ParentsOf(task.Id).Add(producer))
            {
                diagnostics.AddNote(
                    workflow,
                    "tasks read files of tasks that are not named as their parents; the dependencies were added");
            }
        }
    }

    private SortedSet<string> ParentsOf(string task)
    {
        if (!_parents.TryGetValue(task, out SortedSet<string>? parents))
        {
            _parents[task] = parents = new SortedSet<string>(StringComparer.Ordinal);
        }

        return parents;
    }
}
