using Swarm.IntegrationTests.Staging;
using Swarm.Model;

namespace Swarm.IntegrationTests.Sites;

/// <summary>Shorthands for the activities of tests with several sites.</summary>
internal static class Placed
{
    internal static ActivitySpec On(this ActivitySpec spec, string place) =>
        spec with { Placement = Placement.Parse(place) };

    /// <summary>An activity that runs until a file exists, and then writes <c>out</c>.</summary>
    internal static ActivitySpec Gated(string name, string gate) =>
        Orders.Sh(name, $"until [ -e '{gate}' ]; do sleep 0.05; done; echo {name} > out", "out");
}
