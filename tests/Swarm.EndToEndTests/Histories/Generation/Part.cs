using System.Security.Cryptography;
using System.Text;

namespace Swarm.EndToEndTests.Histories;

/// <summary>One use of a feature in a history. Its choices do not change when other parts are removed.</summary>
/// <param name="Feature">The feature's name.</param>
/// <param name="Seed">The source of its choices, which also makes the names of its steps unique.</param>
/// <param name="Size">Its number of items, files or steps, from 0 to <see cref="MaxSize"/>.</param>
internal sealed record Part(string Feature, int Seed, int Size)
{
    internal const int MaxSize = 15;

    /// <summary>The name of its main step, and the beginning of the others' names.</summary>
    internal string Name => $"{Feature}{Seed}";

    internal static Part Parse(string text) => text.Split(':') is [string feature, string seed, string size]
        ? new Part(Features.Named(feature).Name, int.Parse(seed), int.Parse(size))
        : throw new FormatException($"'{text}' is not FEATURE:SEED:SIZE");

    /// <summary>The answer to a question: a number from 0 to below a limit.</summary>
    internal int Roll(string question, int limit = int.MaxValue) =>
        (int)(BitConverter.ToUInt32(SHA256.HashData(Encoding.UTF8.GetBytes($"{Seed} {question}"))) % limit);

    /// <summary>An order in which two candidates keep their places when a third comes or goes.</summary>
    internal IEnumerable<T> Shuffle<T>(IEnumerable<T> candidates, Func<T, string> nameOf) =>
        candidates.OrderBy(candidate => Roll(nameOf(candidate)));

    public override string ToString() => $"{Feature}:{Seed}:{Size}";
}
