using System.Runtime.InteropServices;
using Swarm.Core.Primitives;
using Swarm.Core.Topology;
using Swarm.Overlay.Learned;

namespace Swarm.Benchmarks.Learning;

/// <summary>
/// Deep Q-learning with one-step temporal differences and replay (Mnih et al., Nature 2015). An episode's randomness
/// depends only on the seed and its number, so interrupted training resumes identically.
/// </summary>
internal sealed class Training
{
    private const int BatchSize = 32;
    private const int Remembered = 3000;
    private const int RandomEpisodes = 50;
    private const int StepsPerUpdate = 4;
    private const double Chance = 0.1;
    private const float Discount = 0.9f;
    private const float Following = 0.002f;
    private const double FirstPace = 7e-4;
    private const double HalfPace = 60_000;

    private readonly ulong _seed;
    private readonly QNetwork _network = new();
    private readonly QNetwork _slow = new();
    private readonly Adam _adam = new(PolicyLayer.AllRows * PolicyWeights.Width);
    private readonly Episode[] _memory = new Episode[Remembered];
    private readonly Batch _taken = new();
    private readonly Batch _after = new();
    private readonly float[] _goals = new float[BatchSize];
    private readonly float[] _worths = new float[BatchSize];
    private float[] _worthsAfter = [];
    private long _episodes;
    private long _steps;

    internal Training(ulong seed)
    {
        _seed = seed;
        _network.Draw(new Rng(seed));
        _network.Weights.CopyTo(_slow.Weights, 0);
    }

    /// <summary>The number of weight updates.</summary>
    internal long Updates { get; private set; }

    /// <summary>The weights of the target network, which are steadier.</summary>
    internal PolicyWeights Learned => PolicyWeights.Of(_slow.Weights);

    /// <summary>Plays one episode and trains on the replay buffer.</summary>
    internal void Play()
    {
        (LatencyMatrix latencies, RingWalk walk, Rng rng) = Draw(_episodes);
        LatencyScale scale = new(latencies);
        WalkPolicy policy = new(Learned, latencies, scale, walk);
        double chance = _episodes < RandomEpisodes ? 1 : Chance;
        Episode played = new(latencies, scale, walk, () =>
        {
            bool isChance = rng.Below(1 << 20) < chance * (1 << 20);
            return isChance ? walk.Choices()[(int)rng.Below(walk.Choices().Length)] : policy.Best();
        });
        _memory[_episodes++ % Remembered] = played;
        _steps += played.Rewards.Length;
        for (; _episodes >= RandomEpisodes && Updates * StepsPerUpdate < _steps; Updates++)
        {
            Update(rng);
        }
    }

    /// <summary>Saves the state needed to resume.</summary>
    internal void Save(BinaryWriter file)
    {
        file.Write(Updates);
        file.Write(_episodes);
        file.Write(_steps);
        foreach (float[] table in Tables())
        {
            file.Write(MemoryMarshal.AsBytes(table.AsSpan()));
        }

        for (long episode = Math.Max(0, _episodes - Remembered); episode < _episodes; episode++)
        {
            foreach (int node in _memory[episode % Remembered].Taken())
            {
                file.Write((ushort)node);
            }
        }
    }

    /// <summary>Reads what <see cref="Save"/> wrote for the same seed.</summary>
    internal void Load(BinaryReader file)
    {
        (Updates, _episodes, _steps) = (file.ReadInt64(), file.ReadInt64(), file.ReadInt64());
        foreach (float[] table in Tables())
        {
            file.BaseStream.ReadExactly(MemoryMarshal.AsBytes(table.AsSpan()));
        }

        for (long episode = Math.Max(0, _episodes - Remembered); episode < _episodes; episode++)
        {
            (LatencyMatrix latencies, RingWalk walk, _) = Draw(episode);
            _memory[episode % Remembered] = new Episode(
                latencies, new LatencyScale(latencies), walk, () => file.ReadUInt16());
        }
    }

    // Half of the matrices are of the first published kind, half are smaller ones of the second.
    private (LatencyMatrix Latencies, RingWalk Walk, Rng Rng) Draw(long episode)
    {
        Rng rng = new(_seed + (ulong)episode);
        LatencyMatrix latencies = rng.Below(2) == 0
            ? new LatencyMatrix(20, (_, _) => 1 + (int)rng.Below(10))
            : new LatencyMatrix(40, (_, _) => 4 + (int)rng.Below(3));
        int rings = latencies.Count == 20 ? 2 : 3;
        return (latencies, new RingWalk(latencies, rings, (int)rng.Below(latencies.Count)), rng);
    }

    private float[][] Tables() => [_network.Weights, _slow.Weights, _adam.Means, _adam.Squares];

    private void Update(Rng rng)
    {
        _taken.Clear();
        _after.Clear();
        Span<bool> isLast = stackalloc bool[BatchSize];
        for (int at = 0; at < BatchSize; at++)
        {
            Episode episode = _memory[rng.Below(Math.Min(_episodes, Remembered))];
            int step = (int)rng.Below(episode.Rewards.Length);
            _goals[at] = episode.Rewards[step];
            _taken.AddTaken(episode, step);
            isLast[at] = step + 1 == episode.Rewards.Length;
            if (!isLast[at])
            {
                _after.AddAll(episode, step + 1);
            }
        }

        AddWhatFollows(isLast);
        _network.Evaluate(_taken, _worths);
        for (int at = 0; at < BatchSize; at++)
        {
            // The gradient of the Huber loss.
            _worths[at] = Math.Clamp(_worths[at] - _goals[at], -1, 1) / BatchSize;
        }

        _network.Learn(_taken, _worths);
        _adam.Step(_network.Weights, _network.Gradients, FirstPace / (1 + (Updates / HalfPace)), Updates + 1);
        _slow.Follow(_network, Following);
    }

    // Adds the discounted value of the best next action to each reward.
    private void AddWhatFollows(ReadOnlySpan<bool> isLast)
    {
        if (_worthsAfter.Length < _after.Choices.Count)
        {
            _worthsAfter = new float[_after.Choices.Count * 2];
        }

        _slow.Evaluate(_after, _worthsAfter);
        int choice = 0;
        int state = 0;
        for (int at = 0; at < BatchSize; at++)
        {
            float best = float.MinValue;
            for (; !isLast[at] && choice < _after.Choices.Count && _after.Choices[choice].State == state; choice++)
            {
                best = Math.Max(best, _worthsAfter[choice]);
            }

            _goals[at] += isLast[at] ? 0 : Discount * best;
            state += isLast[at] ? 0 : 1;
        }
    }
}
