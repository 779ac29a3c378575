using Xunit;

namespace Swarm.EndToEndTests.Support;

/// <summary>Tests that build in the checkout run one at a time. All other classes run side by side.</summary>
[CollectionDefinition(Name)]
public sealed class CheckoutBuildCollection
{
    internal const string Name = "checkout build";
}
