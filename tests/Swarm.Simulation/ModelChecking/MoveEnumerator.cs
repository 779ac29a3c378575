using Swarm.Core.Messages;

namespace Swarm.Simulation.ModelChecking;

/// <summary>
/// Enumerates a member's visible moves, with partial-order reduction. Messages without a visible effect are deferred
/// into the prefix of a visible input. A prefix is skipped if running the code shows that one of its messages could
/// equally come later.
/// </summary>
internal sealed class MoveEnumerator(MemberStateSpace locals, MessageTable vocabulary)
{
    private const int MostChanges = 3;

    /// <summary>The moves from a state, given the deliverable messages.</summary>
    internal IEnumerable<Move> From(int state, IReadOnlyList<int> deliverable, bool mayRestart)
    {
        foreach ((int silent, int[] prefix) in Prefixes(state, deliverable))
        {
            if (prefix.Length == 0 && mayRestart)
            {
                yield return new Move([ExploredReplica.Restart], locals.Step(state, ExploredReplica.Restart).Next, []);
            }

            foreach (int input in deliverable.Prepend(ExploredReplica.Propose).Prepend(ExploredReplica.Timeout))
            {
                (int next, int[] sent) = locals.Step(silent, input);
                if (sent.Length > 0 && !IsRedundant(state, prefix, input, next, sent))
                {
                    yield return new Move([.. prefix, input], next, sent);
                }
            }
        }
    }

    private IEnumerable<(int State, int[] Prefix)> Prefixes(int state, IReadOnlyList<int> deliverable)
    {
        yield return (state, []);
        foreach (IGrouping<string, int> group in deliverable.GroupBy(message => vocabulary.Messages[message].Group))
        {
            int most = vocabulary.Messages[group.First()].Message switch
            {
                PeerMessage.BallotChanged => MostChanges,
                PeerMessage.VoteCast => 1,
                _ => 0,
            };
            foreach ((int State, int[] Prefix) prefix in Silent(state, [], [.. group], most))
            {
                yield return prefix;
            }
        }
    }

    private IEnumerable<(int State, int[] Prefix)> Silent(int state, int[] prefix, int[] candidates, int most)
    {
        for (int i = 0; most > 0 && i < candidates.Length; i++)
        {
            (int next, int[] sent) = locals.Step(state, candidates[i]);
            if (sent.Length > 0 || next == state)
            {
                continue;
            }

            int[] longer = [.. prefix, candidates[i]];
            yield return (next, longer);
            foreach ((int, int[]) further in Silent(next, longer, candidates[(i + 1)..], most - 1))
            {
                yield return further;
            }
        }
    }

    private bool IsRedundant(int state, int[] prefix, int input, int next, int[] sent)
    {
        for (int left = 0; left < prefix.Length; left++)
        {
            int at = state;
            for (int i = 0; i < prefix.Length; i++)
            {
                at = i == left ? at : locals.Step(at, prefix[i]).Next;
            }

            (int without, int[] sentWithout) = locals.Step(at, input);
            (int after, int[] sentAfter) = locals.Step(without, prefix[left]);
            if (after == next && sentAfter.Length == 0 && sentWithout.SequenceEqual(sent))
            {
                return true;
            }
        }

        return false;
    }
}

/// <summary>A move of one member.</summary>
/// <param name="Inputs">The inputs in order; only the last has a visible effect.</param>
/// <param name="Next">The resulting state.</param>
/// <param name="Sent">The messages sent.</param>
internal sealed record Move(IReadOnlyList<int> Inputs, int Next, int[] Sent);
