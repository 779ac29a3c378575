using System.Globalization;
using Google.OrTools.Sat;

// Finds the shortest makespan of jobs on one cluster with CP-SAT, knowing all arrivals in advance.
// Arguments: CORES MEMORY SECONDS, the last being the solver's limit of processor time.
// Standard input has one job on each line: ARRIVAL DURATION CORES MEMORY START, with the start in a valid schedule.
// Standard output is the best makespan found and the proven lower bound.
(long cores, long memory) = (Number(args[0]), Number(args[1]));
(long Arrival, long Duration, long Cores, long Memory, long Start)[] jobs =
[
    .. from line in Console.In.ReadToEnd().Split('\n', StringSplitOptions.RemoveEmptyEntries)
       let words = Array.ConvertAll(line.Split(' '), Number)
       select (words[0], words[1], words[2], words[3], words[4]),
];

// The work that arrives from some time on cannot end before its area has passed. The solver is slow to find that.
long least = jobs.Max(first => first.Arrival + Math.Max(
    CeilingOf(jobs.Where(job => job.Arrival >= first.Arrival).Sum(job => job.Duration * job.Cores), cores),
    CeilingOf(jobs.Where(job => job.Arrival >= first.Arrival).Sum(job => job.Duration * job.Memory), memory)));
long known = jobs.Max(job => job.Start + job.Duration);

CpModel model = new();
IntVar makespan = model.NewIntVar(least, known, "makespan");
(CumulativeConstraint coreUse, CumulativeConstraint memoryUse) =
    (model.AddCumulative(cores), model.AddCumulative(memory));
foreach ((long arrival, long duration, long jobCores, long jobMemory, long hint) in jobs)
{
    IntVar start = model.NewIntVar(arrival, known - duration, "");
    IntervalVar run = model.NewFixedSizeIntervalVar(start, duration, "");
    coreUse.AddDemand(run, jobCores);
    memoryUse.AddDemand(run, jobMemory);
    model.Add(makespan >= start + duration);
    model.AddHint(start, hint);
}

model.AddHint(makespan, known);
model.Minimize(makespan);

// A limit on the elapsed time alone would give a weaker result on a busy machine, and flatter the policies.
using CpSolver solver = new() { StringParameters = "num_workers:8 max_time_in_seconds:120" };
TimeSpan limit = Environment.CpuUsage.TotalTime + TimeSpan.FromSeconds(Number(args[2]));
Task<CpSolverStatus> solving = Task.Run(() => solver.Solve(model));
using PeriodicTimer timer = new(TimeSpan.FromMilliseconds(50));
while (!solving.IsCompleted && await timer.WaitForNextTickAsync())
{
    if (Environment.CpuUsage.TotalTime >= limit)
    {
        solver.StopSearch();
    }
}

CpSolverStatus status = await solving;
if (status is not (CpSolverStatus.Optimal or CpSolverStatus.Feasible))
{
    Console.Error.WriteLine($"CP-SAT ended with {status}: the given schedule is invalid, or the time too short");
    return 1;
}

Console.WriteLine($"{(long)solver.ObjectiveValue} {(long)Math.Ceiling(solver.BestObjectiveBound)}");
return 0;

static long Number(string text) => long.Parse(text, CultureInfo.InvariantCulture);

static long CeilingOf(long dividend, long divisor) => (dividend + divisor - 1) / divisor;
