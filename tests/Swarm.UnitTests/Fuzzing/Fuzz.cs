using System.Diagnostics;
using System.Globalization;
using System.Text;
using FsCheck;
using FsCheck.Fluent;
using Swarm.Model;
using Xunit;

namespace Swarm.UnitTests.Fuzzing;

/// <summary>
/// Checks a property on a fixed set of inputs, or on as many as <c>SWARM_FUZZ_SECONDS</c> allows
/// (<c>./bench.sh fuzz</c>).
/// </summary>
internal static class Fuzz
{
    private const int BatchSize = 50;
    private const int MaxExamples = 3;
    private const int MaxGeneratorSize = 40;

    // Inputs have some kilobytes. This finds a length that is believed, and most work that grows faster than its input.
    private const long MaxAllocatedBytes = 512 << 20;

    /// <summary>Fails with a few inputs for each place that threw, and with the seeds that repeat them.</summary>
    /// <param name="name">The property's name in the figures of a long run.</param>
    /// <param name="count">The number of inputs of an ordinary test run.</param>
    /// <param name="inputs">The inputs.</param>
    /// <param name="property">Throws if it does not hold; otherwise says whether the input was valid.</param>
    internal static async Task CheckAsync<T>(string name, int count, Gen<T> inputs, Func<T, Task<bool>> property)
    {
        TimeSpan duration = TimeSpan.FromSeconds(Setting("SWARM_FUZZ_SECONDS") ?? 0);
        Dictionary<string, List<string>> failures = [];
        Stopwatch clock = Stopwatch.StartNew();
        (long tried, long valid, long slowestMillis) = (0, 0, 0);
        for (ulong seed = Setting("SWARM_FUZZ_SEED") ?? 1; tried < count || clock.Elapsed < duration; seed++)
        {
            // A stack overflow or a hang leaves no message.
            WriteFigures(name, $"did not return from an input of seed {seed}");
            foreach (T input in inputs.Sample(BatchSize, new Rnd(seed), MaxGeneratorSize))
            {
                (long allocated, long started) = (GC.GetAllocatedBytesForCurrentThread(), clock.ElapsedMilliseconds);
                try
                {
                    Task<bool> outcome = property(input);
                    allocated = GC.GetAllocatedBytesForCurrentThread() - allocated;
                    valid += await outcome ? 1 : 0;
                    Assert.InRange(allocated, 0, MaxAllocatedBytes);
                }
                catch (Exception failure)
                {
                    string place = string.Concat(failure.StackTrace?.Split('\n').Take(3) ?? []);
                    if (failures.TryAdd(place, [$"{failure}"]) || failures[place].Count <= MaxExamples)
                    {
                        failures[place].Add($"Seed {seed}, input {Describe(input)}");
                    }
                }

                (tried, slowestMillis) = (tried + 1, Math.Max(slowestMillis, clock.ElapsedMilliseconds - started));
            }
        }

        WriteFigures(
            name,
            $"{tried} inputs ({valid} valid) in {clock.Elapsed.TotalSeconds:0} s, the slowest in {slowestMillis} ms, "
            + $"{failures.Count} failures");
        Assert.True(failures.Count == 0, string.Join('\n', failures.Values.SelectMany(lines => lines)));
        Assert.True(valid > 0, "no input was valid, so the property has not met most of the code");
    }

    /// <summary>The same for a property that waits for nothing.</summary>
    internal static Task CheckAsync<T>(string name, int count, Gen<T> inputs, Func<T, bool> property) =>
        CheckAsync(name, count, inputs, input => Task.FromResult(property(input)));

    /// <summary>The same for a property whose inputs are all valid.</summary>
    internal static Task CheckValidAsync<T>(string name, int count, Gen<T> inputs, Action<T> property) =>
        CheckAsync(name, count, inputs, input =>
        {
            property(input);
            return true;
        });

    /// <summary>Whether a reader accepts its input. It may refuse it only with its documented error.</summary>
    internal static bool Accepts<TError>(Action read)
        where TError : Exception
    {
        try
        {
            read();
            return true;
        }
        catch (TError refusal) when (refusal.Message.Length > 0)
        {
            return false;
        }
    }

    /// <inheritdoc cref="Accepts"/>
    internal static async Task<bool> AcceptsAsync<TError>(Func<Task> read)
        where TError : Exception
    {
        try
        {
            await read();
            return true;
        }
        catch (TError refusal) when (refusal.Message.Length > 0)
        {
            return false;
        }
    }

    private static ulong? Setting(string name) => Environment.GetEnvironmentVariable(name) is { Length: > 0 } text
        ? ulong.Parse(text, CultureInfo.InvariantCulture) : null;

    private static void WriteFigures(string name, string text)
    {
        if (Environment.GetEnvironmentVariable("SWARM_FUZZ_FIGURES") is { Length: > 0 } folder)
        {
            File.WriteAllText(Path.Combine(folder, name), $"{name}: {text}\n");
        }
    }

    private static string Describe(object? input) =>
        Printable.Of(input is byte[] bytes ? Encoding.Latin1.GetString(bytes) : $"{input}", 2000);
}
