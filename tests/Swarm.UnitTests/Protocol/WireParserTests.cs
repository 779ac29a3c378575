using Google.Protobuf;
using Google.Protobuf.Reflection;
using Swarm.Protocol;
using Swarm.Protocol.V1;
using Xunit;

namespace Swarm.UnitTests.Protocol;

/// <summary>A false length in any RPC message is detected before memory is allocated.</summary>
public sealed class WireParserTests
{
    private const long MaxAllocatedBytes = 1 << 20;

    // A submessage that claims almost 2 GiB and contains an unknown field that claims slightly less.
    private static readonly byte[] s_falseLength = Convert.FromHexString("fdffffff077ab0ffffff07");

    public static TheoryData<string> RpcMessages =>
    [
        .. ControlReflection.Descriptor.Services.Concat(PeerReflection.Descriptor.Services)
            .SelectMany(service => service.Methods)
            .SelectMany(method => new[] { method.InputType, method.OutputType })
            .Where(message => Parts(message).Any())
            .Select(message => message.Name)
            .Distinct(),
    ];

    [Theory]
    [MemberData(nameof(RpcMessages))]
    public void A_false_length_is_refused_without_allocating(string name)
    {
        MessageDescriptor message = Find(name);
        foreach (FieldDescriptor part in Parts(message))
        {
            byte[] bytes = [.. Tag(part), .. s_falseLength];
            long before = GC.GetAllocatedBytesForCurrentThread();

            FormatException refusal =
                Assert.Throws<FormatException>(() => WireParser.RequireShape(message, bytes));

            Assert.InRange(GC.GetAllocatedBytesForCurrentThread() - before, 0, MaxAllocatedBytes);
            Assert.Contains(name, refusal.Message, StringComparison.Ordinal);
        }
    }

    [Theory]
    [MemberData(nameof(RpcMessages))]
    public void An_empty_message_and_one_with_unknown_fields_pass(string name)
    {
        WireParser.RequireShape(Find(name), []);
        WireParser.RequireShape(Find(name), Convert.FromHexString("fa3f0161f83f01"));
    }

    [Fact]
    public void The_shape_of_every_generated_class_is_that_of_its_descriptor()
    {
        IMessage[] messages =
        [
            .. typeof(WireParser).Assembly.GetTypes().Where(type => type.IsAssignableTo(typeof(IMessage)))
                .Select(type => (IMessage)Activator.CreateInstance(type)!),
        ];

        Assert.Contains(messages, message => message is Campaign);
        Assert.All(messages, one => Assert.True(WireShape.Of(one.GetType()).IsSameAs(WireShape.Of(one.Descriptor))));
        Assert.False(WireShape.Of(typeof(Campaign)).IsSameAs(WireShape.Of(typeof(SubmitRequest))));
    }

    private static MessageDescriptor Find(string name) =>
        new[] { ControlReflection.Descriptor, PeerReflection.Descriptor }
            .SelectMany(file => file.Dependencies.Append(file)).Distinct()
            .SelectMany(file => file.MessageTypes)
            .Single(message => message.Name == name);

    private static IEnumerable<FieldDescriptor> Parts(MessageDescriptor message) =>
        message.Fields.InDeclarationOrder().Where(field => field.FieldType == FieldType.Message);

    private static byte[] Tag(FieldDescriptor field) => field.FieldNumber < 16
        ? [(byte)((field.FieldNumber << 3) | 2)]
        : [(byte)(((field.FieldNumber << 3) & 0x78) | 0x82), (byte)(field.FieldNumber >> 4)];
}
