using Swarm.Core.Primitives;
using Swarm.Sdk.Formats;

namespace Swarm.Simulation.Scheduling;

/// <summary>A workflow for a fleet: its graph, and the true run times and sizes, which agents do not know.</summary>
public sealed class FleetWork
{
    private const int MaxRetries = 1_000;

    private readonly Dictionary<string, long> _sizes;
    private readonly Dictionary<(int Maker, int Reader), long> _dataBytes = [];
    private readonly WfInstance _instance;
    private readonly double[] _errors;

    private FleetWork(WfInstance instance, CampaignGraph graph, double[] errors)
    {
        _instance = instance;
        _errors = errors;
        _sizes = instance.Files.ToDictionary(file => file.Id, file => file.SizeBytes, StringComparer.Ordinal);
        Graph = graph;
    }

    public CampaignGraph Graph { get; }

    /// <summary>The time all tasks take together on one core of speed 1, in seconds.</summary>
    public double TotalSeconds =>
        Enumerable.Range(0, Graph.Activities.Count).Sum(index => RunMicros(index, 1000) / 1e6);

    /// <summary>Imports a workflow as if from a file.</summary>
    /// <param name="instance">The workflow.</param>
    /// <param name="errorPermille">
    /// The error of the declared run times: 0 for none, 1000 for a factor of e at one standard deviation.
    /// </param>
    /// <param name="seed">The random seed of the errors.</param>
    public static async Task<FleetWork> OfAsync(WfInstance instance, int errorPermille, ulong seed)
    {
        using MemoryStream document = new();
        WfFormatWriter.Write(instance, WfVersion.V15, document);
        // The baselines give each task one core.
        ImportReport report = new WfFormatImporter(new WfFormatOptions { Id = "work", KeepNeeds = false })
            .Import(document.ToArray(), "work.json");
        Rng rng = new(seed);
        double sigma = errorPermille / 1000.0;
        double[] errors = [.. instance.Tasks.Select(_ =>
            Math.Exp(sigma * (Enumerable.Range(0, 12).Sum(_ => rng.Below(1_000_000) / 1e6) - 6)))];
        CampaignGraph graph = (await report.Campaign.FreezeAsync(CancellationToken.None)).Graph;
        ActivitySpec[] retrying = [.. graph.Activities.Select(activity => activity with { Retries = MaxRetries })];
        return new FleetWork(instance, CampaignGraph.Create(graph.Id, graph.Name, retrying, []), errors);
    }

    /// <summary>How long a task really runs at a speed, in microseconds.</summary>
    public long RunMicros(int index, int speedPermille) => (long)(
        Graph.Activities[index].ExpectedTime!.Value.TotalMicroseconds * _errors[index] * 1000 / speedPermille);

    /// <summary>The bytes that one task reads from another.</summary>
    public long DataBytes(int producer, int consumer)
    {
        if (!_dataBytes.TryGetValue((producer, consumer), out long bytes))
        {
            bytes =
                _instance.Tasks[consumer].Inputs.Intersect(_instance.Tasks[producer].Outputs).Sum(file => _sizes[file]);
            _dataBytes[(producer, consumer)] = bytes;
        }

        return bytes;
    }

    /// <summary>The output manifest of a task.</summary>
    public OutputManifest OutputsOf(int index) => OutputManifest.Of(_instance.Tasks[index].Outputs.Select(
        file => new OutputFile(file, _sizes[file], Digest.Of(System.Text.Encoding.UTF8.GetBytes(file)), false)));

    /// <summary>
    /// A lower bound on the makespan, in seconds: from the total capacity, or the critical path at the highest speed.
    /// </summary>
    public double LowerBoundSeconds(Fleet fleet)
    {
        double[] ends = new double[Graph.Activities.Count];
        int fastest = fleet.Agents.Max(agent => agent.SpeedPermille);
        for (bool changed = true; changed;)
        {
            changed = false;
            for (int i = 0; i < ends.Length; i++)
            {
                double end = RunMicros(i, fastest) / 1e6;
                foreach (int parent in Graph.Parents(i))
                {
                    end = Math.Max(end, ends[parent] + RunMicros(i, fastest) / 1e6);
                }

                changed |= end > ends[i];
                ends[i] = end;
            }
        }

        return Math.Max(ends.Max(), TotalSeconds / fleet.Capacity);
    }
}
