using System.Buffers;
using System.Text;
using CsCheck;
using RocketAspire.Client;
using RocketAspire.Protocol.Messages;
using RocketAspire.Protocol.Remoting;

namespace RocketAspire.Protocol.Tests;

/// <summary>Searches and encodings with shortcuts for usual input give the results of the plain ways for any input.</summary>
public sealed class ShortcutTests
{
    [Fact]
    public void A_property_is_found_as_in_the_parsed_table_also_when_its_name_is_part_of_other_names_and_values() =>
        Gen.Select(Gen.String[Gen.Char["ab\u0001\u0002"], 0, 30], Gen.String[Gen.Char["ab"], 0, 2]).Sample(
            static (text, name) =>
            {
                var encoded = Encoding.UTF8.GetBytes(text);
                Assert.Equal(MessageProperties.Parse(encoded).GetValueOrDefault(name), MessageProperties.Get(encoded, name));
            },
            iter: 20_000);

    [Fact]
    public void Fields_behave_as_a_dictionary_and_survive_a_binary_header() =>
        Gen.Select(Gen.String[Gen.Char["ai!é"], 1, 2], Gen.String[Gen.Char["0a\u007F\u0080中"], 0, 14]).Array[0, 20].Sample(
            static pairs =>
            {
                var (fields, expected) = (new ExtFields(), new Dictionary<string, string>());
                foreach (var (key, value) in pairs)
                {
                    Assert.Equal(expected.GetValueOrDefault(key), fields[key]);
                    fields[key] = expected[key] = value;
                }

                var frame = new ArrayBufferWriter<byte>();
                new RemotingFrameWriter().Write(frame, new() { ExtFields = fields, Remark = "中", SerializeType = SerializeType.RocketMQ });
                var bytes = frame.WrittenMemory;
                Assert.True(RemotingFrame.TryReadInPlace(ref bytes, RemotingFrame.MaxLength, out var read));
                Assert.Equal(expected, read.ExtFields.ToDictionary());
                Assert.Equal("中", read.Remark);
            },
            iter: 2000);
}
