using Xunit;

namespace Swarm.BrowserTests;

/// <summary>The tests that share a <see cref="DashboardFixture"/>.</summary>
[CollectionDefinition(Name)]
public sealed class DashboardCollection : ICollectionFixture<DashboardFixture>
{
    internal const string Name = "dashboard";
}
