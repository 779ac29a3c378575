using Swarm.Core.Messages;
using Swarm.Protocol;
using V1 = Swarm.Protocol.V1;

namespace Swarm.Agent.Control.History;

/// <summary>Encodes activities and changes as the columns of <c>history.proto</c>, a page at a time.</summary>
internal static class TraceEncoder
{
    // Estimated from above, so that a page stays below the 4 MiB limit of a message.
    private const int PageBytes = 3 << 20;
    private const int MaxUtf8BytesPerChar = 3;

    internal static V1.ActivityColumnPage Activities(CampaignGraph graph, int from)
    {
        ActivityKinds kinds = ActivityKinds.Of(graph);
        int known = Enumerable.Range(0, from).Select(kinds.IndexOf).DefaultIfEmpty(-1).Max() + 1;
        V1.ActivityColumnPage page = new();
        AwaitedStep? latest = graph.Activities.Take(from).SelectMany(one => one.Awaited).Cast<AwaitedStep?>()
            .LastOrDefault();
        for (int i = from, bytes = 0; i < graph.Activities.Count; i++)
        {
            ActivitySpec spec = graph.Activities[i];
            latest = spec.Awaited is [.., var last] ? last : latest;
            int[] parents = ParentsOf(graph, i, latest);
            int kind = kinds.IndexOf(i);
            bytes += (spec.Automatic == AutomaticLimits.None ? 48 : 72) + (3 * parents.Length)
                + (MaxUtf8BytesPerChar * (kind == known
                    ? kinds.NameOf(i).Length + spec.Name.Length + spec.Plugin.Length : spec.Name.Length));
            if (bytes > PageBytes && i > from)
            {
                break;
            }

            if (kind == known)
            {
                page.NewKinds.Add(new V1.ActivityKind { Name = kinds.All[kind].Name, Plugin = kinds.All[kind].Plugin });
                known++;
            }

            if (spec.Hook is not null)
            {
                page.Hooks.Add(page.Names.Count);
            }

            if (spec.Service is { IsHost: true })
            {
                page.Services.Add(page.Names.Count);
            }

            if (RunLimits.Of(spec) is var ceiling && ceiling != default)
            {
                page.Ceilings.AddRange((long[])[page.Names.Count, ceiling.MemoryBytes, ceiling.Micros]);
            }

            page.Names.Add(spec.Name);
            page.Kinds.Add(kind);
            page.ParentCounts.Add(parents.Length);
            page.Parents.AddRange(parents);
            page.MilliCores.Add(spec.Resources.MilliCores);
            page.MemoryBytes.Add(spec.Resources.MemoryBytes);
            page.Gpus.Add(spec.Resources.Gpus);
            page.TimeLimitMicros.Add((long)(spec.TimeLimit?.TotalMicroseconds ?? 0));
            page.ExpectedMicros.Add((long)(spec.ExpectedTime?.TotalMicroseconds ?? 0));
        }

        return page;
    }

    // The first step after some awaits follows them all. Further ones follow only the last, to keep the edges few.
    private static int[] ParentsOf(CampaignGraph graph, int index, AwaitedStep? latest)
    {
        ActivitySpec spec = graph.Activities[index];
        int[] parents = graph.Parents(index).ToArray();
        IEnumerable<AwaitedStep> awaited = spec.Awaited.Count > 0 ? spec.Awaited
            : latest is { } only && spec is { Horizon: > 0, Hook: null } && parents.Length == 0 ? [only] : [];
        IEnumerable<string> names = awaited.Select(one => one.Activity).Concat(spec.Service?.Sources.TakeLast(1) ?? []);
        return
        [
            .. parents.Union(names.Select(name => graph.TryFind(name, out int found) ? found : index)
                .Where(found => found < index)),
        ];
    }

    /// <summary>Reports are shared, and an old log has a failure's message with its secrets.</summary>
    internal static CampaignChange WithoutSecrets(CampaignChange change, CampaignGraph graph)
    {
        if (change is not { Code: not ErrorCode.None, Message.Length: > 0 }
            || graph.Activities.ElementAtOrDefault(change.Activity) is not { } spec)
        {
            return change;
        }

        return change with { Message = Redact(change.Message), Facts = change.Facts.WithTexts(Redact) };

        string Redact(string text) => ExportRedactor.Output(text, spec.Environment, spec.Arguments);
    }

    internal static V1.ChangeColumnPage Changes(
        IReadOnlyList<CampaignChange> changes, (long Input, long Output)[] sizeBytes, bool withMessages)
    {
        bool hasSizes = Array.Exists(sizeBytes, one => one.Input > 0);
        bool hasLimits = changes.Any(change => change.Figures is { } figures && figures.Granted != default);
        V1.ChangeColumnPage page = new();
        Dictionary<AgentId, int> agents = [];
        long previous = 0;
        for (int i = 0, bytes = 0; i < changes.Count && bytes < PageBytes; i++)
        {
            CampaignChange change = changes[i];
            int agent = -1;
            if (change.Agent is { } name && !agents.TryGetValue(name, out agent))
            {
                agents[name] = agent = agents.Count;
                page.AgentNames.Add(name.Text);
            }

            page.Activities.Add(change.Activity);
            page.States.Add((int)change.State);
            page.Attempts.Add(change.Attempt.Number);
            page.Agents.Add(agent);
            page.Micros.Add(change.BrokerMicros - previous);
            page.Codes.Add((int)change.Code);
            previous = change.BrokerMicros;
            bytes += 34;
            if (hasSizes)
            {
                page.InputBytes.Add(sizeBytes[i].Input);
            }

            if (withMessages && change.Message.Length > 0)
            {
                page.MessagePositions.Add(i);
                page.Messages.Add(change.Message);
                page.Facts.Add(FactsCodec.Encode(change.Facts));
                bytes += 16 + (MaxUtf8BytesPerChar * change.Message.Length) + page.Facts[^1].CalculateSize();
            }

            if (change.Figures is { } figures)
            {
                page.FigurePositions.Add(i);
                page.Figures.AddRange((long[])
                [
                    figures.StagedBytes, figures.StagingMicros, figures.RunMicros, figures.KeepMicros,
                    figures.Usage.CpuMicros, figures.Usage.PeakMemoryBytes, figures.Usage.ReadBytes,
                    figures.Usage.WrittenBytes, sizeBytes[i].Output, figures.IsReused ? 1 : 0,
                ]);
                page.Granted.AddRange(hasLimits ? [figures.Granted.MemoryBytes, figures.Granted.Micros] : []);
                bytes += 120;
                if (figures.Worker is { } worker)
                {
                    page.Workers[i] = worker;
                    bytes += 12 + (MaxUtf8BytesPerChar * worker.Length);
                }
            }
        }

        return page;
    }
}
