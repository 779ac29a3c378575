using System.Runtime.InteropServices;
using Swarm.Core.Primitives;
using Swarm.Overlay.Learned;

namespace Swarm.Benchmarks.Learning;

/// <summary>
/// The floating-point, batched version of the integer function in <see cref="WalkPolicy"/>, with gradients.
/// </summary>
internal sealed class QNetwork
{
    private readonly FloatMatrix _links = new();
    private readonly FloatMatrix _own = new();
    private readonly FloatMatrix _first = new();
    private readonly FloatMatrix _near = new();
    private readonly FloatMatrix _second = new();
    private readonly FloatMatrix _mean = new();
    private readonly FloatMatrix _current = new();
    private readonly FloatMatrix _common = new();
    private readonly FloatMatrix _chosen = new();
    private readonly FloatMatrix _hidden = new();
    private readonly FloatMatrix _gradient = new();
    private readonly FloatMatrix _gradientOfFirst = new();
    private readonly FloatMatrix _gradientOfInputs = new();
    private readonly float[] _transposed = new float[FloatMatrix.Width * FloatMatrix.Width];

    /// <summary>The weights of all layers.</summary>
    internal float[] Weights { get; } = new float[PolicyLayer.AllRows * FloatMatrix.Width];

    /// <summary>The gradient of the loss for each weight.</summary>
    internal float[] Gradients { get; } = new float[PolicyLayer.AllRows * FloatMatrix.Width];

    /// <summary>Initializes the weights (Glorot and Bengio).</summary>
    internal void Initialize(Rng rng)
    {
        foreach (PolicyLayer layer in PolicyLayer.All)
        {
            double most = Math.Sqrt(6.0 / (FloatMatrix.Width + layer.Rows));
            foreach (ref float weight in Of(Weights, layer))
            {
                weight = (float)(most * ((rng.Below(1 << 24) / (double)(1 << 23)) - 1));
            }
        }
    }

    /// <summary>Moves the weights towards those of another network: a soft target update.</summary>
    internal void SoftUpdate(QNetwork other, float share)
    {
        for (int row = 0; row < Weights.Length; row += FloatMatrix.Width)
        {
            Span<float> own = Weights.AsSpan(row, FloatMatrix.Width);
            FloatMatrix.Add(own, -share, own);
            FloatMatrix.Add(other.Weights.AsSpan(row, FloatMatrix.Width), share, own);
        }
    }

    /// <summary>Computes the Q-values of a batch's actions.</summary>
    internal void Evaluate(TrainingBatch batch, Span<float> values)
    {
        Embed(batch);
        Compare(batch);
        ReadOnlySpan<float> output = Of(Weights, PolicyLayer.Output);
        for (int choice = 0; choice < batch.Choices.Count; choice++)
        {
            values[choice] = FloatMatrix.Dot(_hidden.Row(choice), output);
        }
    }

    /// <summary>Backpropagates after <see cref="Evaluate"/> with one action per state.</summary>
    /// <param name="batch">The same batch.</param>
    /// <param name="slopes">The gradient of the loss for each Q-value.</param>
    internal void Backpropagate(TrainingBatch batch, ReadOnlySpan<float> slopes)
    {
        Array.Clear(Gradients);
        _gradient.Clear(batch.Choices.Count);
        for (int choice = 0; choice < slopes.Length; choice++)
        {
            FloatMatrix.Add(_hidden.Row(choice), slopes[choice], Of(Gradients, PolicyLayer.Output));
            FloatMatrix.Add(Of(Weights, PolicyLayer.Output), slopes[choice], _gradient.Row(choice));
        }

        _gradient.RectifyLike(_hidden);
        for (int choice = 0; choice < slopes.Length; choice++)
        {
            (_, _, float latency, float distance) = batch.Choices[choice];
            (_, _, _, float rings, float ring) = batch.States[choice];
            AddGradients(PolicyLayer.Pair, [latency, distance], _gradient.Row(choice));
            AddGradients(PolicyLayer.Walk, [1, rings, ring], _gradient.Row(choice));
        }

        FloatMatrix.AddGradients(_chosen, _gradient, Of(Gradients, PolicyLayer.Choice));
        FloatMatrix.AddGradients(_current, _gradient, Of(Gradients, PolicyLayer.Current));
        FloatMatrix.AddGradients(_mean, _gradient, Of(Gradients, PolicyLayer.Global));
        BackpropagateSecond(batch);
        BackpropagateFirst(batch);
    }

    private static Span<float> Of(float[] table, PolicyLayer layer) =>
        table.AsSpan(layer.Start * FloatMatrix.Width, layer.Rows * FloatMatrix.Width);

    private static void AddProduct(ReadOnlySpan<float> inputs, ReadOnlySpan<float> weights, Span<float> row)
    {
        for (int at = 0; at < inputs.Length; at++)
        {
            FloatMatrix.Add(weights.Slice(at * FloatMatrix.Width, FloatMatrix.Width), inputs[at], row);
        }
    }

    private void AddGradients(PolicyLayer layer, ReadOnlySpan<float> inputs, ReadOnlySpan<float> outputs)
    {
        for (int at = 0; at < inputs.Length; at++)
        {
            FloatMatrix.Add(outputs, inputs[at], Of(Gradients, layer).Slice(at * FloatMatrix.Width, FloatMatrix.Width));
        }
    }

    private void Embed(TrainingBatch batch)
    {
        int nodes = batch.Nodes.Count;
        _links.Clear(nodes);
        Span<float> link = stackalloc float[FloatMatrix.Width];
        foreach ((int a, int b, float latency, float share) in CollectionsMarshal.AsSpan(batch.Links))
        {
            link.Clear();
            AddProduct([latency, 1], Of(Weights, PolicyLayer.Link), link);
            FloatMatrix.Rectify(link);
            FloatMatrix.Add(link, share, _links.Row(a));
            FloatMatrix.Add(link, share, _links.Row(b));
        }

        _own.Clear(nodes).AddProduct(_links, Of(Weights, PolicyLayer.Links));
        for (int node = 0; node < nodes; node++)
        {
            (float mean, float visited) = batch.Nodes[node];
            AddProduct([1, visited, mean], Of(Weights, PolicyLayer.Node), _own.Row(node));
        }

        _first.CopyFrom(_own).Rectify();
        _near.Clear(nodes);
        foreach ((int a, int b, _, float share) in CollectionsMarshal.AsSpan(batch.Links))
        {
            FloatMatrix.Add(_first.Row(a), share, _near.Row(b));
            FloatMatrix.Add(_first.Row(b), share, _near.Row(a));
        }

        _second.CopyFrom(_own).AddProduct(_near, Of(Weights, PolicyLayer.Neighbours)).Rectify();
    }

    private void Compare(TrainingBatch batch)
    {
        int states = batch.States.Count;
        _mean.Clear(states);
        _current.Clear(states);
        _common.Clear(states);
        for (int state = 0; state < states; state++)
        {
            (int first, int count, int current, float rings, float ring) = batch.States[state];
            for (int node = first; node < first + count; node++)
            {
                FloatMatrix.Add(_second.Row(node), 1f / count, _mean.Row(state));
            }

            _second.Row(current).CopyTo(_current.Row(state));
            AddProduct([1, rings, ring], Of(Weights, PolicyLayer.Walk), _common.Row(state));
        }

        _common.AddProduct(_mean, Of(Weights, PolicyLayer.Global))
            .AddProduct(_current, Of(Weights, PolicyLayer.Current));
        _chosen.Clear(batch.Choices.Count);
        _hidden.Clear(batch.Choices.Count);
        for (int choice = 0; choice < batch.Choices.Count; choice++)
        {
            (int state, int node, float latency, float distance) = batch.Choices[choice];
            _second.Row(node).CopyTo(_chosen.Row(choice));
            _common.Row(state).CopyTo(_hidden.Row(choice));
            AddProduct([latency, distance], Of(Weights, PolicyLayer.Pair), _hidden.Row(choice));
        }

        _hidden.AddProduct(_chosen, Of(Weights, PolicyLayer.Choice)).Rectify();
    }

    // Backpropagates from the actions to the second message-passing round.
    private void BackpropagateSecond(TrainingBatch batch)
    {
        _gradientOfInputs.Clear(batch.Nodes.Count);
        _chosen.Clear(batch.Choices.Count).AddProduct(_gradient, Transposed(PolicyLayer.Choice));
        _current.Clear(batch.Choices.Count).AddProduct(_gradient, Transposed(PolicyLayer.Current));
        _mean.Clear(batch.Choices.Count).AddProduct(_gradient, Transposed(PolicyLayer.Global));
        for (int state = 0; state < batch.States.Count; state++)
        {
            (int first, int count, int current, _, _) = batch.States[state];
            for (int node = first; node < first + count; node++)
            {
                FloatMatrix.Add(_mean.Row(state), 1f / count, _gradientOfInputs.Row(node));
            }

            FloatMatrix.Add(_current.Row(state), 1, _gradientOfInputs.Row(current));
            FloatMatrix.Add(_chosen.Row(state), 1, _gradientOfInputs.Row(batch.Choices[state].Node));
        }

        _gradient.CopyFrom(_gradientOfInputs).RectifyLike(_second);
        FloatMatrix.AddGradients(_near, _gradient, Of(Gradients, PolicyLayer.Neighbours));
    }

    // Backpropagates on to the first round and the links.
    private void BackpropagateFirst(TrainingBatch batch)
    {
        _near.Clear(batch.Nodes.Count).AddProduct(_gradient, Transposed(PolicyLayer.Neighbours));
        _gradientOfFirst.Clear(batch.Nodes.Count);
        foreach ((int a, int b, _, float share) in CollectionsMarshal.AsSpan(batch.Links))
        {
            FloatMatrix.Add(_near.Row(a), share, _gradientOfFirst.Row(b));
            FloatMatrix.Add(_near.Row(b), share, _gradientOfFirst.Row(a));
        }

        _gradientOfFirst.RectifyLike(_first);
        for (int node = 0; node < batch.Nodes.Count; node++)
        {
            (float mean, float visited) = batch.Nodes[node];
            FloatMatrix.Add(_gradientOfFirst.Row(node), 1, _gradient.Row(node));
            AddGradients(PolicyLayer.Node, [1, visited, mean], _gradient.Row(node));
        }

        FloatMatrix.AddGradients(_links, _gradient, Of(Gradients, PolicyLayer.Links));
        _gradientOfInputs.Clear(batch.Nodes.Count).AddProduct(_gradient, Transposed(PolicyLayer.Links));
        Span<float> link = stackalloc float[FloatMatrix.Width];
        Span<float> slope = stackalloc float[FloatMatrix.Width];
        foreach ((int a, int b, float latency, float share) in CollectionsMarshal.AsSpan(batch.Links))
        {
            link.Clear();
            AddProduct([latency, 1], Of(Weights, PolicyLayer.Link), link);
            slope.Clear();
            FloatMatrix.Add(_gradientOfInputs.Row(a), share, slope);
            FloatMatrix.Add(_gradientOfInputs.Row(b), share, slope);
            FloatMatrix.RectifyLike(slope, link);
            AddGradients(PolicyLayer.Link, [latency, 1], slope);
        }
    }

    private float[] Transposed(PolicyLayer layer)
    {
        ReadOnlySpan<float> weights = Of(Weights, layer);
        for (int row = 0; row < FloatMatrix.Width; row++)
        {
            for (int column = 0; column < FloatMatrix.Width; column++)
            {
                _transposed[(column * FloatMatrix.Width) + row] = weights[(row * FloatMatrix.Width) + column];
            }
        }

        return _transposed;
    }
}
