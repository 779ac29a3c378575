using System.Globalization;
using System.Text;

namespace Swarm.Core.State.Ledger;

/// <summary>
/// The inputs that an activity runs without because their producers did not complete, from protocol 12.
/// </summary>
/// <remarks>
/// While such a producer stays unsuccessful, its state shows the gap. Once it is retried, <see cref="Marker"/> stands
/// for what the reader got from it, so that the rules for remade results run the reader again if it completes.
/// </remarks>
internal static class MissingInputs
{
    private const string NamesVariable = "SWARM_MISSING";
    private const string CountVariable = "SWARM_MISSING_COUNT";

    // Linux allows 128 KiB for one variable, and a batch system may allow less for all of them.
    private const int MaxNamesBytes = 32 << 10;

    /// <summary>Stands for the outputs of a producer that was missing. No list of files has its digest.</summary>
    internal static OutputManifest Marker { get; } = new(Digest.Of("swarm missing input 1"u8), 0, 0, null);

    /// <summary>Whether an activity ran, or runs, without a parent.</summary>
    internal static bool IsMissing(CampaignRecord campaign, int index, int parent)
    {
        if (!campaign.Graph.OptionalParents.Contains(index, parent))
        {
            return false;
        }

        return campaign.Reuse.ReplacedInput(index, parent) is { } read
            ? read.Digest == Marker.Digest : IsUnsuccessful(campaign.Activities[parent].State);
    }

    /// <summary>Whether a state is final without a result.</summary>
    internal static bool IsUnsuccessful(ActivityState state) => state.IsFinal() && state != ActivityState.Completed;

    /// <summary>
    /// The names of an activity's missing producers, and of those of the joins whose whole output it reads, in the
    /// order of its inputs. Null if it cannot miss any.
    /// </summary>
    internal static List<string>? NamesFor(CampaignRecord campaign, int index)
    {
        if (campaign.Graph.Activities[index].Inputs.Count == 0)
        {
            return null;
        }

        List<string> names = [];
        return Collect(campaign, index, names) ? names : null;
    }

    /// <summary>An activity without its missing inputs, and with the variables that name them.</summary>
    internal static ActivitySpec Without(CampaignRecord campaign, int index, ActivitySpec spec)
    {
        if (NamesFor(campaign, index) is not { } names)
        {
            return spec;
        }

        ILookup<bool, ActivityInput> inputs = spec.Inputs.ToLookup(input => input.Ref is DataRef.Output output
            && campaign.Graph.TryFind(output.Activity, out int producer) && IsMissing(campaign, index, producer));
        HashSet<string> gone = [.. inputs[true].Select(input => $"{(DataRef.Output)input.Ref with { Path = "" }}")];
        int bytes = 0;
        return spec with
        {
            Inputs = [.. inputs[false].Select(input => input with { IsIfCompleted = false })],
            Arguments = spec.Options.ContainsKey(Placeholders.ShellOption)
                ? spec.Arguments : [.. spec.Arguments.Where(argument => !Mentions(argument, gone))],
            Environment = new Dictionary<string, string>(spec.Environment, StringComparer.Ordinal)
            {
                [NamesVariable] = string.Join(
                    ' ', names.TakeWhile(name => (bytes += Encoding.UTF8.GetByteCount(name) + 1) <= MaxNamesBytes)),
                [CountVariable] = names.Count.ToString(CultureInfo.InvariantCulture),
            },
        };
    }

    // An agent replaces a reference where an argument begins or right after a '='.
    private static bool Mentions(string argument, HashSet<string> producers) =>
        argument.Split('=').Any(part => producers.Contains(string.Join('/', part.Split('/', 4).Take(3))));

    // Returns whether the activity, or a join below it, can run without some of its inputs.
    private static bool Collect(CampaignRecord campaign, int index, List<string> names)
    {
        CampaignGraph graph = campaign.Graph;
        bool canMiss = graph.OptionalParents.Any(index);
        HashSet<int> seen = [];
        Stack<int> readers = new([index]);
        while (readers.TryPop(out int reader))
        {
            List<int> joins = [];
            foreach (DataRef.Output output in graph.Activities[reader].Inputs.Select(input => input.Ref)
                .OfType<DataRef.Output>())
            {
                graph.TryFind(output.Activity, out int producer);
                bool isMissing = IsMissing(campaign, reader, producer);
                bool isJoin = output.Path.Length == 0 && BlockHooks.IsJoin(graph.Activities[producer]);
                if (isMissing && seen.Add(producer))
                {
                    names.Add(output.Activity);
                }
                else if (isJoin && seen.Add(producer))
                {
                    // A join without items does not show whether it could have missed some.
                    joins.Add(producer);
                    canMiss |= graph.OptionalParents.Any(producer) || graph.Activities[producer].Inputs.Count == 0;
                }
            }

            joins.Reverse();
            joins.ForEach(readers.Push);
        }

        return canMiss;
    }
}
