using Swarm.Agent.Peers.Contracts;

namespace Swarm.Agent.Peers.Enrolment;

/// <summary>Asks each seed once. If all fail, the kind of error does not depend on their order.</summary>
internal static class SeedRound
{
    private const int MaxNamed = 5;

    // The most significant first. A member that is not ready may still admit an agent that another one refuses.
    private enum Verdict
    {
        NotReady,
        Refused,
        Down,
        Foreign,
    }

    /// <summary>Calls <paramref name="ask"/> for each seed until one succeeds.</summary>
    /// <exception cref="SwarmException">The most significant failure.</exception>
    internal static async Task<T> AskAsync<T>(IReadOnlyList<string> seeds, Func<string, Task<T>> ask)
    {
        List<(string Seed, SwarmException Error)> failures = [];
        foreach (string seed in seeds)
        {
            try
            {
                return await ask(seed);
            }
            catch (SwarmException failure)
            {
                failures.Add((seed, failure));
            }
        }

        throw seeds.Count > 0 ? Summarize(failures) : new(ErrorCode.PeerUnreachable, "no address is known");
    }

    /// <summary>Whether asking again may succeed.</summary>
    internal static bool IsTransient(SwarmException failure) => VerdictOf(failure) is Verdict.NotReady or Verdict.Down;

    private static Verdict VerdictOf(SwarmException failure) => failure switch
    {
        RejectedServerException => Verdict.Foreign,
        { Code: ErrorCode.NotReady or ErrorCode.BrokerUnavailable } => Verdict.NotReady,
        { Code: ErrorCode.PeerUnreachable } => Verdict.Down,
        _ => Verdict.Refused,
    };

    private static SwarmException Summarize(List<(string Seed, SwarmException Error)> failures)
    {
        SwarmException main = failures.MinBy(one => VerdictOf(one.Error)).Error;
        string[] down = [.. failures.Where(one => VerdictOf(one.Error) == Verdict.Down).Select(one => one.Seed)];
        if (down.Length == 0 || !IsTransient(main))
        {
            return main;
        }

        string message = main.Message;
        if (VerdictOf(main) == Verdict.Down && down.Length > 1)
        {
            message += $"; or start one of {string.Join(", ", down.Skip(1).Take(MaxNamed))}";
        }

        // It may also be this agent that has the wrong certificate or secret.
        if (failures.Select(one => one.Error).OfType<RejectedServerException>().FirstOrDefault() is { } rejected)
        {
            message += $". Only if that does not help: {rejected.Message}";
        }

        return new SwarmException(ErrorCode.PeerUnreachable, message, main);
    }
}
