using Xunit;

namespace Swarm.EndToEndTests.Support;

/// <summary>The classes that share an agent for their commands. No test leaves a process running there.</summary>
[CollectionDefinition]
public sealed class CommandCollection : ICollectionFixture<SoloSwarm>;

/// <summary>The classes that share an agent for their C# programs, whose functions leave warm processes.</summary>
[CollectionDefinition]
public sealed class ProgramCollection : ICollectionFixture<SoloSwarm>;
