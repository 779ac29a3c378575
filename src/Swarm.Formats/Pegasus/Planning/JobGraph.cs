using System.Runtime.InteropServices;
using Swarm.Formats.Pegasus.Definitions;
using Swarm.Formats.Yaml;
using Swarm.Model;

namespace Swarm.Formats.Pegasus.Planning;

/// <summary>Orders the jobs of one workflow, and decides which job's version of a file each job reads.</summary>
/// <remarks>
/// Jobs change an <c>inout</c> file in the order of their dependencies, and then in that of the workflow's file. A
/// reader gets the last version that does not depend on it.
/// </remarks>
internal sealed class JobGraph
{
    private readonly IReadOnlyList<Job> _jobs;
    private readonly Diagnostics _diagnostics;
    private readonly List<int>?[] _explicit;
    private readonly List<int>?[] _children;
    private List<int>?[]? _parents;

    // The jobs that write each file: the one that creates it, and then those that change it.
    private readonly Dictionary<string, List<int>> _writers = [];
    private readonly Dictionary<(int Reader, string Lfn), int> _versions = [];

    internal JobGraph(Workflow workflow, Diagnostics diagnostics)
    {
        (_jobs, _diagnostics) = (workflow.Jobs, diagnostics);
        (_explicit, _children) = (new List<int>?[_jobs.Count], new List<int>?[_jobs.Count]);
        AddExplicitEdges(workflow);
        AddProducers();
        foreach ((int job, FileUse use) in Uses(use => use.IsRead))
        {
            if (_writers.TryGetValue(use.Lfn, out List<int>? writers))
            {
                AddEdge(writers[0], job);
            }
        }

        Order = Sort();
        if (!HasCycle && Uses(use => use.Link == LinkType.InOut).Any())
        {
            ChainVersions();
            Order = Sort();
        }
    }

    /// <summary>All jobs, each after those that it depends on, and otherwise in the order of the file.</summary>
    internal IReadOnlyList<int> Order { get; }

    internal bool HasCycle { get; private set; }

    /// <summary>The files that some job writes.</summary>
    internal IEnumerable<string> Written => _writers.Keys;

    /// <summary>The jobs that <c>jobDependencies</c> puts before a job.</summary>
    internal IReadOnlyList<int> ExplicitParents(int job) => _explicit[job] ?? (IReadOnlyList<int>)[];

    internal IReadOnlyList<int> Children(int job) => _children[job] ?? (IReadOnlyList<int>)[];

    /// <summary>The jobs that a job directly depends on, explicitly or by its inputs.</summary>
    internal IReadOnlyList<int> Parents(int job) => (_parents ??= Reverse())[job] ?? (IReadOnlyList<int>)[];

    internal HashSet<int> Ancestors(int job) => Reach(job, Parents);

    internal bool HasChildren(int job) => _children[job] is not null;

    /// <summary>The job whose version of a file a job reads; null if it reads the file from outside.</summary>
    internal int? WriterFor(int reader, string lfn) =>
        _versions.TryGetValue((reader, lfn), out int writer) ? writer < 0 ? null : writer : LastWriter(lfn);

    /// <summary>The job that writes the final version of a file; null for none.</summary>
    internal int? LastWriter(string lfn) => _writers.TryGetValue(lfn, out List<int>? writers) ? writers[^1] : null;

    private IEnumerable<(int Job, FileUse Use)> Uses(Func<FileUse, bool> filter)
    {
        for (int job = 0; job < _jobs.Count; job++)
        {
            IReadOnlyList<FileUse> uses = _jobs[job].Uses;
            for (int i = 0; i < uses.Count; i++)
            {
                if (filter(uses[i]))
                {
                    yield return (job, uses[i]);
                }
            }
        }
    }

    private void AddEdge(int parent, int child) => (_children[parent] ??= []).Add(child);

    private void AddExplicitEdges(Workflow workflow)
    {
        Dictionary<string, int> indexes = new(_jobs.Count);
        foreach ((int index, Job job) in _jobs.Index().Where(job => !indexes.TryAdd(job.Item.Id, job.Index)))
        {
            _diagnostics.Error(
                job.At,
                $"the id {Diagnostics.Quote(job.Id)} is also that of the job on line {_jobs[indexes[job.Id]].At.Line}",
                "give each job its own id");
        }

        foreach ((string parent, string child, int line) in workflow.Dependencies)
        {
            if ((Find(parent, line), Find(child, line)) is ({ } before, { } after))
            {
                AddEdge(before, after);
                (_explicit[after] ??= []).Add(before);
            }
        }

        int? Find(string id, int line)
        {
            if (indexes.TryGetValue(id, out int index))
            {
                return index;
            }

            _diagnostics.Error(
                workflow.At with { Line = line }, $"there is no job {Diagnostics.Quote(id)}",
                _diagnostics.Suggest(id, indexes.Keys) + "remove the dependency");
            return null;
        }
    }

    private void AddProducers()
    {
        foreach ((int job, FileUse use) in Uses(use => use.Link == LinkType.Output))
        {
            if (!_writers.TryAdd(use.Lfn, [job]) && _jobs[_writers[use.Lfn][0]] is var first)
            {
                _diagnostics.Error(
                    _jobs[job].At with { Line = use.Line },
                    $"{Diagnostics.Quote(use.Lfn)} is also an output of the job {Diagnostics.Quote(first.Id)} on line "
                    + first.At.Line,
                    "rename one, or give the later one the type inout");
            }
        }

        // A checkpoint belongs to its job, but other jobs can read it if its name is unique.
        foreach (var same in Uses(use => use.Link == LinkType.Checkpoint).GroupBy(one => one.Use.Lfn, one => one.Job))
        {
            if (same.ToList() is [_] only)
            {
                _writers.TryAdd(same.Key, only);
            }
        }
    }

    // Jobs that change a file take turns. A reader gets the last version that does not have to wait for it.
    private void ChainVersions()
    {
        int[] rank = new int[_jobs.Count];
        foreach ((int position, int job) in Order.Index())
        {
            rank[job] = position;
        }

        HashSet<string> changed = [];
        foreach ((int job, FileUse use) in Uses(use => use.Link == LinkType.InOut).OrderBy(one => rank[one.Job]))
        {
            _writers.TryAdd(use.Lfn, []);
            AddVersion(job, use.Lfn, _writers[use.Lfn].LastOrDefault(-1));
            _writers[use.Lfn].Add(job);
            changed.Add(use.Lfn);
        }

        // A rank shows that a writer is no descendant only until an edge leads against the order.
        bool areRanksValid = true;
        foreach ((int job, FileUse use) in Uses(use => use.Link == LinkType.Input && changed.Contains(use.Lfn)))
        {
            HashSet<int> later = areRanksValid && rank[job] > rank[_writers[use.Lfn][^1]] ? [] : Descendants(job);
            int writer = _writers[use.Lfn].LastOrDefault(one => !later.Contains(one), -1);
            areRanksValid &= writer < 0 || rank[writer] < rank[job];
            AddVersion(job, use.Lfn, writer);
        }
    }

    private void AddVersion(int reader, string lfn, int writer)
    {
        _versions[(reader, lfn)] = writer;
        if (writer >= 0)
        {
            AddEdge(writer, reader);
        }
    }

    private List<int>?[] Reverse()
    {
        List<int>?[] parents = new List<int>?[_jobs.Count];
        for (int job = 0; job < _jobs.Count; job++)
        {
            foreach (int child in Children(job).Distinct())
            {
                (parents[child] ??= []).Add(job);
            }
        }

        return parents;
    }

    private HashSet<int> Descendants(int job) => Reach(job, Children);

    private static HashSet<int> Reach(int job, Func<int, IReadOnlyList<int>> edges)
    {
        HashSet<int> seen = [];
        for (Stack<int> open = new([job]); open.TryPop(out int next);)
        {
            foreach (int other in edges(next).Where(seen.Add))
            {
                open.Push(other);
            }
        }

        return seen;
    }

    // Unlike CriticalPath.Order, this keeps the order of the file, which decides the versions of a changed file.
    private List<int> Sort()
    {
        int[] waiting = new int[_jobs.Count];
        foreach (int child in _children.SelectMany(children => children ?? Enumerable.Empty<int>()))
        {
            waiting[child]++;
        }

        IEnumerable<int> all = Enumerable.Range(0, _jobs.Count);
        PriorityQueue<int, int> ready = new(all.Where(job => waiting[job] == 0).Select(job => (job, job)));
        List<int> order = new(_jobs.Count);
        while (ready.TryDequeue(out int job, out _))
        {
            order.Add(job);
            foreach (int child in CollectionsMarshal.AsSpan(_children[job]))
            {
                if (--waiting[child] == 0)
                {
                    ready.Enqueue(child, child);
                }
            }
        }

        if (order.Count < _jobs.Count)
        {
            ReportCycle();
            order.AddRange(all.Where(job => waiting[job] > 0));
        }

        return order;
    }

    private void ReportCycle()
    {
        AdjacencyList children = AdjacencyList.From([.. _children.Select(jobs => jobs ?? [])]);
        List<int> cycle = CriticalPath.FindCycle(children.Reversed(), children);
        HasCycle = true;
        _diagnostics.Error(
            _jobs[cycle[^1]].At,
            "the dependencies form a cycle: "
            + CriticalPath.DescribeCycle(cycle, job => Diagnostics.Quote(_jobs[job].Id)),
            "remove one of them");
    }
}
