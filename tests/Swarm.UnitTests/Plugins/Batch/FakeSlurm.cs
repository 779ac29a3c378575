using System.Globalization;
using Swarm.Plugins;

namespace Swarm.UnitTests.Plugins.Batch;

/// <summary>Fakes Slurm's commands. Jobs keep their state until they are canceled.</summary>
internal sealed class FakeSlurm : IProcessRunner
{
    private readonly Lock _gate = new();
    private readonly SortedDictionary<int, Job> _jobs = [];
    private readonly List<string> _calls = [];

    /// <summary>The state of newly submitted jobs.</summary>
    internal string State { get; set; } = "PENDING";

    /// <summary>How many of the next listings fail.</summary>
    internal int FailingListings { get; set; }

    /// <summary>The ordinal of the submission that is permanently refused.</summary>
    internal int Refused { get; set; }

    /// <summary>How many unfinished jobs and elements the user may have.</summary>
    internal int SubmitLimit { get; set; } = int.MaxValue;

    /// <summary>The sizes of the arrays that were accepted.</summary>
    internal int[] Sizes
    {
        get
        {
            lock (_gate)
            {
                return [.. _jobs.Values.Select(job => job.Elements)];
            }
        }
    }

    /// <summary>How many elements at the start of each array are listed as killed.</summary>
    internal int Killed { get; set; }

    /// <summary>The reason with which jobs are listed.</summary>
    internal string Reason { get; set; } = "None";

    /// <summary>Whether sbatch omits the job id.</summary>
    internal bool IsQuiet { get; set; }

    /// <summary>Runs after a listing is written, before it is returned.</summary>
    internal Action WhileListing { get; set; } = () => { };

    /// <summary>The sbatch and scancel calls so far.</summary>
    internal string[] Calls
    {
        get
        {
            lock (_gate)
            {
                return [.. _calls];
            }
        }
    }

    /// <summary>Completes all jobs.</summary>
    internal void EndAll()
    {
        lock (_gate)
        {
            foreach (int id in _jobs.Keys.ToArray())
            {
                _jobs[id] = _jobs[id] with { State = "COMPLETED" };
            }
        }
    }

    /// <summary>Adds a job that was submitted earlier.</summary>
    internal void Add(int id, string name, string state) => _jobs[id] = new Job(name, state, 0);

    public ValueTask<ProcessResult> RunAsync(ProcessSpec process, CancellationToken cancellationToken)
    {
        cancellationToken.ThrowIfCancellationRequested();
        lock (_gate)
        {
            return ValueTask.FromResult(process.FileName switch
            {
                "sbatch" => Submit(process.Arguments),
                "scancel" => Cancel(process.Arguments),
                _ => List(process.OutputPath!),
            });
        }
    }

    private ProcessResult Submit(IReadOnlyList<string> arguments)
    {
        _calls.Add("sbatch");
        if (_calls.Count(call => call == "sbatch") == Refused)
        {
            return Failed("sbatch: error: invalid partition specified");
        }

        // Partitions are named after the limit that their jobs run into.
        if (Option(arguments, "--partition=") is { Length: > 0 } limit)
        {
            return Failed($"sbatch: error: {limit}\nsbatch: error: Batch job submission failed: Job violates policy");
        }

        string array = Option(arguments, "--array=0-").Split('%')[0];
        int elements = array.Length == 0 ? 0 : int.Parse(array, CultureInfo.InvariantCulture) + 1;
        if (elements + _jobs.Values.Where(job => job.State == "PENDING").Sum(job => job.Elements) > SubmitLimit)
        {
            return Failed("sbatch: error: QOSMaxSubmitJobPerUserLimit\nsbatch: error: Batch job submission failed");
        }

        int id = _jobs.Keys.LastOrDefault() + 1;
        _jobs[id] = new Job(Option(arguments, "--job-name="), State, elements);
        return Succeeded(IsQuiet ? "" : $"{id}\n");
    }

    private ProcessResult Cancel(IReadOnlyList<string> ids)
    {
        _calls.Add($"scancel {string.Join(' ', ids)}");
        foreach (int id in ids.Select(id => int.Parse(id, CultureInfo.InvariantCulture)).Where(_jobs.ContainsKey))
        {
            _jobs[id] = _jobs[id] with { State = "CANCELLED" };
        }

        return Succeeded("");
    }

    private ProcessResult List(string path)
    {
        if (FailingListings > 0)
        {
            FailingListings--;
            return Failed("slurm_load_jobs error: Unable to contact slurm controller");
        }

        File.WriteAllLines(path, _jobs.SelectMany(job => job.Value.Lines(job.Key, Reason, Killed)));
        WhileListing();
        return Succeeded("");
    }

    private static string Option(IReadOnlyList<string> arguments, string name) =>
        arguments.FirstOrDefault(word => word.StartsWith(name, StringComparison.Ordinal))?[name.Length..] ?? "";

    private static ProcessResult Succeeded(string output) => new(ProcessEnd.Exited, 0, output, "");

    private static ProcessResult Failed(string error) => new(ProcessEnd.Exited, 1, "", error);

    private sealed record Job(string Name, string State, int Elements)
    {
        internal IEnumerable<string> Lines(int id, string reason, int killed) => Elements == 0
            ? [$"{id}|{State}|{reason}|0|v1|p|{Name};"]
            : Enumerable.Range(0, Elements).Select(
                place => $"{id}_{place}|{(place < killed ? "FAILED|None|9" : $"{State}|{reason}|0")}|v1|p|{Name};");
    }
}
