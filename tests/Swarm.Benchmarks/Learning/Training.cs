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
    private const int ReplayCapacity = 3000;
    private const int RandomEpisodes = 50;
    private const int StepsPerUpdate = 4;
    private const double Epsilon = 0.1;
    private const float Discount = 0.9f;
    private const float TargetUpdateRate = 0.002f;
    private const double InitialLearningRate = 7e-4;
    private const double LearningRateHalfLife = 60_000;

    private readonly ulong _seed;
    private readonly QNetwork _network = new();
    private readonly QNetwork _target = new();
    private readonly Adam _adam = new(PolicyLayer.AllRows * PolicyWeights.Width);
    private readonly Episode[] _memory = new Episode[ReplayCapacity];
    private readonly TrainingBatch _taken = new();
    private readonly TrainingBatch _after = new();
    private readonly float[] _targets = new float[BatchSize];
    private readonly float[] _values = new float[BatchSize];
    private float[] _nextValues = [];
    private long _episodes;
    private long _steps;

    internal Training(ulong seed)
    {
        _seed = seed;
        _network.Initialize(new Rng(seed));
        _network.Weights.CopyTo(_target.Weights, 0);
    }

    /// <summary>The number of weight updates.</summary>
    internal long Updates { get; private set; }

    /// <summary>The weights of the target network, which are steadier.</summary>
    internal PolicyWeights Learned => PolicyWeights.Of(_target.Weights);

    /// <summary>Plays one episode and trains on the replay buffer.</summary>
    internal void Play()
    {
        (LatencyMatrix latencies, RingWalk walk, Rng rng) = Draw(_episodes);
        LatencyScale scale = new(latencies);
        WalkPolicy policy = new(Learned, latencies, scale, walk);
        double epsilon = _episodes < RandomEpisodes ? 1 : Epsilon;
        Episode played = new(latencies, scale, walk, () =>
        {
            bool explores = rng.Below(1 << 20) < epsilon * (1 << 20);
            return explores ? walk.Choices()[(int)rng.Below(walk.Choices().Length)] : policy.Best();
        });
        _memory[_episodes++ % ReplayCapacity] = played;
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

        for (long episode = Math.Max(0, _episodes - ReplayCapacity); episode < _episodes; episode++)
        {
            foreach (int node in _memory[episode % ReplayCapacity].Taken())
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

        for (long episode = Math.Max(0, _episodes - ReplayCapacity); episode < _episodes; episode++)
        {
            (LatencyMatrix latencies, RingWalk walk, _) = Draw(episode);
            _memory[episode % ReplayCapacity] = new Episode(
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

    private float[][] Tables() => [_network.Weights, _target.Weights, _adam.Means, _adam.Squares];

    private void Update(Rng rng)
    {
        _taken.Clear();
        _after.Clear();
        Span<bool> isLast = stackalloc bool[BatchSize];
        for (int at = 0; at < BatchSize; at++)
        {
            Episode episode = _memory[rng.Below(Math.Min(_episodes, ReplayCapacity))];
            int step = (int)rng.Below(episode.Rewards.Length);
            _targets[at] = episode.Rewards[step];
            _taken.AddTaken(episode, step);
            isLast[at] = step + 1 == episode.Rewards.Length;
            if (!isLast[at])
            {
                _after.AddAll(episode, step + 1);
            }
        }

        AddFutureValues(isLast);
        _network.Evaluate(_taken, _values);
        for (int at = 0; at < BatchSize; at++)
        {
            // The gradient of the Huber loss.
            _values[at] = Math.Clamp(_values[at] - _targets[at], -1, 1) / BatchSize;
        }

        _network.Backpropagate(_taken, _values);
        _adam.Step(_network.Weights, _network.Gradients, InitialLearningRate / (1 + (Updates / LearningRateHalfLife)),
            Updates + 1);
        _target.SoftUpdate(_network, TargetUpdateRate);
    }

    // Adds the discounted value of the best next action to each reward.
    private void AddFutureValues(ReadOnlySpan<bool> isLast)
    {
        if (_nextValues.Length < _after.Choices.Count)
        {
            _nextValues = new float[_after.Choices.Count * 2];
        }

        _target.Evaluate(_after, _nextValues);
        int choice = 0;
        int state = 0;
        for (int at = 0; at < BatchSize; at++)
        {
            float best = float.MinValue;
            for (; !isLast[at] && choice < _after.Choices.Count && _after.Choices[choice].State == state; choice++)
            {
                best = Math.Max(best, _nextValues[choice]);
            }

            _targets[at] += isLast[at] ? 0 : Discount * best;
            state += isLast[at] ? 0 : 1;
        }
    }
}
