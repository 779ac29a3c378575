namespace Swarm.Lab.Results;

/// <summary>Computes the metrics of a run.</summary>
internal sealed class RunMeasurement
{
    private readonly RunPlan _plan;
    private readonly RunRecord _run;
    private readonly JobAttempt[] _attempts;
    private readonly JobAttempt[] _hosted;
    private readonly Dictionary<string, double> _metrics = [];

    private RunMeasurement(RunPlan plan, RunRecord run)
    {
        (_plan, _run) = (plan, run);
        _hosted = [.. JobHistory.Attempts(run with { Events = run.Hosted })];

        // The origin learns of a start late, or only with the result, so the other site's record counts.
        ILookup<string, JobAttempt> there = _hosted.Where(one => one.IsCompleted).ToLookup(one => one.Assignment.Job);
        _attempts =
        [
            .. JobHistory.Attempts(run).Select(one => !one.Assignment.IsAtSite ? one : one with
            {
                Began = there[one.Assignment.Job].MinBy(hosted => Math.Abs(hosted.Ready - one.Assigned))?.Began,
            }),
        ];
    }

    /// <summary>Adds the number of jobs and the metrics to a record.</summary>
    internal static RunRecord Measure(RunPlan plan, IReadOnlyList<Submission> workload, RunRecord run)
    {
        Dictionary<(string, string), double> cores = workload
            .SelectMany(one => one.Graph.Activities.Select(job => ((one.Graph.Id.Text, job.Name), job.Resources.Cores)))
            .ToDictionary();
        run = run with
        {
            Seed = plan.Seed,
            Agents = plan.Setup.Agents.Count,
            Jobs = cores.Keys.Union(run.Events.Select(one => (one.Campaign, one.Job))).Count(),
        };
        RunMeasurement measurement = new(plan, run);
        double span = run.IsTimedOut ? run.EndSeconds : run.Events.Select(one => one.Seconds).DefaultIfEmpty().Max();
        measurement.MeasureJobs(span);
        if (!run.LacksSite)
        {
            // No two campaigns of a workload have a job of the same name, and a delegated job keeps its name.
            Dictionary<string, double> byName = cores.ToDictionary(one => one.Key.Item2, one => one.Value);
            measurement.MeasureStarts(workload);
            measurement.MeasureAgents(span, job => byName.GetValueOrDefault(job.Job, 1));
            measurement.MeasureLosses(job => byName.GetValueOrDefault(job.Job, 1));
        }

        foreach ((Metric metric, double rate) in PartitionProgress.Of(plan, workload, run, span))
        {
            measurement.Set(metric, rate);
        }

        FaultMeasurement ofFault = new(plan, run, [.. measurement._attempts, .. measurement._hosted]);
        FaultRecord[] faults = [.. run.Faults.Zip(plan.Faults, ofFault.Measure)];
        measurement.SetFaults(faults);
        run = run with { Faults = faults, Metrics = measurement._metrics };
        return run with { Warnings = [.. run.Warnings, .. RunWarnings.Of(plan.Setup, workload, run)] };
    }

    private void Set(Metric metric, double? value)
    {
        if (value is { } known && double.IsFinite(known))
        {
            _metrics[metric.Key] = Math.Round(known, 6);
        }
    }

    private void SetFaults(FaultRecord[] faults)
    {
        bool hasRecovered = !faults.Any(fault => fault is { InterruptedJobs: > 0, RecoverySeconds: null });
        Set(Metric.Detection, faults.Max(fault => fault.DetectionSeconds));
        Set(Metric.Recovery, hasRecovered ? faults.Max(fault => fault.RecoverySeconds) : null);
        foreach (FaultRecord fault in faults)
        {
            Set(FaultMetrics.Interrupted(fault.Name), fault.InterruptedJobs);
            Set(FaultMetrics.Detection(fault.Name), fault.DetectionSeconds);
            Set(FaultMetrics.Recovery(fault.Name), fault.RecoverySeconds);
        }
    }

    private void MeasureJobs(double span)
    {
        int completed = JobHistory.CompletionSeconds(_run).Length;
        double[] selection = JobHistory.SelectionSeconds(_run);
        Set(Metric.Completed, 100.0 * completed / _run.Jobs);
        Set(Metric.Makespan, _run.IsTimedOut ? null : span);
        Set(Metric.Throughput, completed / span);
        Set(Metric.SelectionMean, selection.Average(one => (double?)one));
        Set(Metric.SelectionMedian, Statistics.Percentile(selection, 0.5));
        Set(Metric.SelectionP95, Statistics.Percentile(selection, 0.95));

        // Agents do not count their messages to linked sites.
        Set(Metric.Messages, _plan.Setup.State == StateScope.Local ? null : (double)_run.Messages / _run.Jobs);
        Set(Metric.ConsensusMessages, (double?)_run.ConsensusMessages / _run.Jobs);
        Set(Metric.MovedBytes, _plan.Setup.Workload.HasReaders ? _run.MovedBytes / 1e6 : null);
        Set(
            Metric.WideAreaBytes,
            _run.Links.Count == 0 ? null
                : _run.Links.Where(one => one.FromSite != one.ToSite).Sum(one => one.Bytes) / 1e6);
        Set(
            Metric.Reruns,
            _attempts.Concat(_hosted).CountBy(one => (one.Assignment.Campaign, one.Assignment.Job))
                .Sum(job => job.Value - 1));
    }

    private void MeasureStarts(IReadOnlyList<Submission> workload)
    {
        JobAttempt[] completed = [.. _attempts.Where(one => one.IsCompleted)];
        Set(Metric.Wait, completed.Average(one => one.Began - one.Ready));
        Dictionary<string, double> due = workload.ToDictionary(one => one.Graph.Id.Text, one => one.At.TotalSeconds);
        Set(
            Metric.Turnaround,
            completed.DistinctBy(one => (one.Assignment.Campaign, one.Assignment.Job))
                .Average(one => (double?)one.Ended - due.GetValueOrDefault(one.Assignment.Campaign)));
        if (_plan.Setup.Workload.Rate > 0)
        {
            double[] waits =
            [
                .. _attempts.GroupBy(one => (one.Assignment.Campaign, one.Assignment.Job))
                    .Select(job => job.Min(one => one.Assigned) - due.GetValueOrDefault(job.Key.Campaign)).Order(),
            ];
            Set(Metric.AssignmentMedian, Statistics.Percentile(waits, 0.5));
            Set(Metric.AssignmentP95, Statistics.Percentile(waits, 0.95));
        }

        if (_plan.Setup.Workload.At.Count > 0)
        {
            Set(Metric.Start, completed.Average(one => one.Began - due[one.Assignment.Campaign]));
        }
    }

    private void MeasureLosses(Func<JobEvent, double> coresOf)
    {
        if (_plan.Setup.Faults.Count > 0)
        {
            (double all, double toOutages) = LostWork.Of(_run, _attempts.Concat(_hosted), coresOf);
            Set(Metric.LostWork, all);
            Set(Metric.LostToOutages, toOutages);
        }
    }

    private void MeasureAgents(double span, Func<JobEvent, double> coresOf)
    {
        ILookup<string, JobAttempt> attempts = _attempts.Where(one => one.Began is not null)
            .Concat(_hosted.Where(one => one.Began < span)
                .Select(one => one with { Ended = Math.Min(span, one.Ended) }))
            .ToLookup(one => one.Assignment.Agent);
        List<(double Idle, double Busy, double Offered)> agents = [];
        foreach (AgentSetup agent in _plan.Setup.Agents)
        {
            (double From, double To)[] dead =
            [
                .. _run.Faults.Where(fault => fault.Kind == FaultKind.Kill && fault.Agents.Contains(agent.Name))
                    .Select(fault => (Math.Min(span, fault.BeginSeconds), Math.Min(span, fault.EndSeconds ?? span))),
            ];

            // An attempt stops when its agent is killed, although it is revoked later.
            (double From, double To, double Cores)[] runs =
            [
                .. attempts[agent.Name].Select(one => (
                    one.Began!.Value,
                    dead.Select(time => time.From).Where(from => from >= one.Began).Append(one.Ended).Min(),
                    coresOf(one.Assignment))),
            ];
            agents.Add((
                Math.Max(0, span - Covered(dead.Concat(runs.Select(one => (one.From, one.To))))),
                runs.Sum(one => (one.To - one.From) * one.Cores),
                (span - Covered(dead)) * agent.Cores));
        }

        double[] used = [.. agents.Where(one => one.Offered > 0).Select(one => one.Busy / one.Offered)];
        Set(Metric.Idle, agents.Average(one => one.Idle));
        Set(Metric.IdleCores, 100 * Math.Max(0, 1 - (agents.Sum(one => one.Busy) / agents.Sum(one => one.Offered))));
        Set(Metric.Fairness, used.Sum() * used.Sum() / (used.Length * used.Sum(one => one * one)));
    }

    // The length of the union of intervals.
    private static double Covered(IEnumerable<(double From, double To)> intervals)
    {
        (double total, double end) = (0, 0);
        foreach ((double from, double to) in intervals.Order())
        {
            total += Math.Max(0, to - Math.Max(from, end));
            end = Math.Max(end, to);
        }

        return total;
    }
}
