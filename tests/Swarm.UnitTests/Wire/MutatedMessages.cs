using FsCheck;
using FsCheck.Fluent;
using Google.Protobuf;
using Swarm.Tests;

namespace Swarm.UnitTests.Wire;

/// <summary>
/// Generators of messages that parse but are invalid: a few fields are cleared or set to boundary values. A sender can
/// do this on purpose, while bit flips rarely do.
/// </summary>
internal static class MutatedMessages
{
    internal static Gen<T> From<T>(Gen<T> good)
        where T : IMessage<T> =>
        from message in good
        from choices in Gen.Choose(0, int.MaxValue).Four().ListOf(3)
        select choices.Aggregate(message.Clone(), MessageMutator.Mutate);
}
