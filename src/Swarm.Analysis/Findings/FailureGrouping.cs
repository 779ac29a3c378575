using System.Runtime.InteropServices;
using Swarm.Analysis.Traces;

namespace Swarm.Analysis.Findings;

/// <summary>Groups activities that failed in the same way.</summary>
internal static class FailureGrouping
{
    private const int MaxSignatureLength = 200;

    /// <summary>The groups, ordered by how many activities they affect. Each keeps the order of its setbacks.</summary>
    internal static List<List<Setback>> Of(CampaignTrace trace, IEnumerable<Setback> setbacks)
    {
        Dictionary<(string Rule, string Status, string Signature), List<Setback>> byKey = [];
        List<List<Setback>> groups = [];
        foreach (Setback setback in setbacks)
        {
            Diagnosis diagnosis = setback.Diagnosis;

            // The remedy for a limit is specific to the kind, and without a message the kind is all that is known.
            bool isByKind = diagnosis.Rule == FailureRule.OutOfMemory || diagnosis.Rule == FailureRule.TimedOut
                || diagnosis.Evidence.Length == 0 || diagnosis.Evidence == diagnosis.Status;
            string signature = isByKind
                ? setback.Activity.Definition.Kind.Name : Signature(diagnosis.Evidence, setback.Activity.Name);
            ref List<Setback>? group = ref CollectionsMarshal.GetValueRefOrAddDefault(
                byKey, (diagnosis.Rule.Id, diagnosis.Status, signature), out _);
            if (group is null)
            {
                groups.Add(group = []);
            }

            group.Add(setback);
        }

        // Each blocked activity counts for one group only, which keeps the ranking linear in the size of the graph.
        bool[] isCounted = new bool[trace.Activities.Count];
        int[] weights = [.. groups.Select(group => Weight(trace, group, isCounted))];
        return [.. groups.Index().OrderByDescending(one => weights[one.Index]).Select(one => one.Item)];
    }

    private static int Weight(CampaignTrace trace, List<Setback> group, bool[] isCounted)
    {
        List<int> reached = [.. group.Select(setback => setback.Activity.Index)];
        for (int at = 0; at < reached.Count; at++)
        {
            foreach (int child in trace.ChildrenOf(reached[at]))
            {
                if (!isCounted[child] && AnalysisScope.IsBlocked(trace.Activities[child]))
                {
                    isCounted[child] = true;
                    reached.Add(child);
                }
            }
        }

        return reached.Count;
    }

    // The words of a line, without those that have a digit or are part of the activity's name.
    private static string Signature(ReadOnlySpan<char> line, string name)
    {
        Span<char> kept = stackalloc char[MaxSignatureLength];
        int length = 0;
        while (!line.IsEmpty)
        {
            int end = WordLength(line);
            ReadOnlySpan<char> word = line[..end];
            if (end > 0 && !word.ContainsAnyInRange('0', '9') && !HasWord(name, word) && word.TryCopyTo(kept[length..]))
            {
                length += end;
            }

            line = line[Math.Min(line.Length, end + 1)..];
        }

        return new string(kept[..length]);
    }

    private static bool HasWord(ReadOnlySpan<char> name, ReadOnlySpan<char> word)
    {
        // The first word names the kind, which is the same for the whole group or tells two groups apart.
        for (name = name[WordLength(name)..]; name.Length > word.Length; name = name[WordLength(name)..])
        {
            name = name[1..];
            if (name[..WordLength(name)].SequenceEqual(word))
            {
                return true;
            }
        }

        return false;
    }

    private static int WordLength(ReadOnlySpan<char> text)
    {
        int length = 0;
        while (length < text.Length && char.IsLetterOrDigit(text[length]))
        {
            length++;
        }

        return length;
    }
}
