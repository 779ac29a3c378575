using System.Security.Cryptography;
using System.Text;

namespace Swarm.TestCampaign;

/// <summary>A step of a <see cref="GrowingProgram"/>. Its value is a hash of its name, argument and input.</summary>
/// <param name="Name">Its name.</param>
/// <param name="IsFunction">Whether it is a function. Otherwise a command writes its value to a file.</param>
/// <param name="Argument">A hash of all that the program has seen.</param>
internal sealed record ProgramStep(string Name, bool IsFunction, string Argument)
{
    internal const int ValueLength = 8;

    /// <summary>The step of the same kind whose value it reads; null for none.</summary>
    internal string? Input { get; init; }

    /// <summary>The file that it reads if <see cref="Input"/> writes a folder.</summary>
    internal string InputFile { get; init; } = "";

    /// <summary>If not 0, it writes a folder with so many files, named by its value and their numbers.</summary>
    internal int Files { get; init; }

    internal bool Fails { get; init; }

    internal bool IsRandom { get; init; }

    internal bool IsEndless { get; init; }

    internal bool StartsOnce { get; init; }

    internal static string Hash(string text) =>
        Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(text)))[..ValueLength];

    /// <summary>The answer to a question: a number from 0 to below a limit, the same in each run.</summary>
    internal int Roll(string question, int limit) =>
        (int)(Convert.ToUInt32(Hash($"{Name} {Argument} {question}"), 16) % limit);
}
